using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;

namespace Raft.Actors.Storage;

/// <summary>
/// Stores images as files, in a folder beside the database of the snapshots. Images of older versions are parts in the
/// database, and are deleted there.
/// </summary>
/// <param name="database">The database of the snapshots.</param>
/// <param name="system">The node's system.</param>
/// <param name="store">The plug-in's actor.</param>
/// <param name="owner">The persistence id of the node.</param>
/// <param name="patience">The time limit for one request to the plug-in.</param>
internal sealed class ImageFolder(
    string database, ActorSystem system, IActorRef store, string owner, TimeSpan patience)
    : PluginImages(system, store, owner, patience)
{
    private const string Prefix = "image-";
    private const string Header = ".header";

    // The nodes of one plug-in share its disk.
    private static readonly ConditionalWeakTable<IActorRef, DiskSpace> Disks = [];
    private static readonly ConditionalWeakTable<IActorRef, SharedDisk> Users = [];

    private readonly IActorRef _store = store;
    private readonly string _owner = owner;
    private readonly string _place = $"{database}-images";
    private readonly string _folder = Path.Combine($"{database}-images", owner);
    private long? _copiedVerdict;

    public override long? FreeBytes => Disks.GetOrAdd(_store, static (_, file) => new(file), _place).Bytes();

    public override SharedDisk Disk => Users.GetOrAdd(_store, _ => new());

    public override long FirstNumber => ImageNumbering.FirstFile;

    public override string StateFolder { get; } = Path.Combine($"{database}-state", owner);

    protected override string Temporary
    {
        get
        {
            DurableFile.MakeFolder(_place);
            DurableFile.MakeFolder(_folder);
            return _folder;
        }
    }

    public override long? MeasureFreeBytes() => DiskSpace.Beside(_place);

    public override Stream Create(long image, SnapshotHeader? header)
    {
        if (image < FirstNumber)
            return base.Create(image, header);
        Delete(image);
        var file = Open(FileMode.CreateNew, Path.Combine(Temporary, NameOf(image)));
        if (header is not null)
        {
            using var description = Open(FileMode.CreateNew, HeaderOf(image));
            description.Write(RaftCodec.Encode(new ImagePart(header, 0, 0, default)));
        }

        return file;
    }

    public override Stream InSteps(Stream created) => new SyncedInSteps((FileStream)created);

    public override void Complete(long image, Stream written) => DurableFile.Complete((FileStream)written);

    public override bool DeleteState()
    {
        DurableFile.DeleteFolder(StateFolder);
        return true;
    }

    public override Stream Read(long image) => image < FirstNumber
        ? base.Read(image)
        : new FileStream(
            Path.Combine(_folder, NameOf(image)), FileMode.Open, FileAccess.Read,
            FileShare.ReadWrite | FileShare.Delete);

    public override void Delete(long image)
    {
        if (image < FirstNumber)
        {
            base.Delete(image);
            return;
        }

        if (!Directory.Exists(_folder))
            return;
        File.Delete(HeaderOf(image));
        File.Delete(Path.Combine(_folder, NameOf(image)));
    }

    public override (long Image, SnapshotHeader Header, Stream Written)? Resume(IReadOnlyCollection<long> kept)
    {
        DeletePartsExcept(kept);
        CheckRecord();
        (long, SnapshotHeader, Stream)? found = null;
        if (!Directory.Exists(_folder))
            return found;
        var names = kept.Select(NameOf).ToHashSet(StringComparer.Ordinal);
        foreach (var path in Directory.GetFiles(_folder, $"{Prefix}*"))
        {
            var name = Path.GetFileName(path);
            if (names.Contains(name) || name.EndsWith(Header, StringComparison.Ordinal))
                continue;
            var image = FirstNumber + int.Parse(name[Prefix.Length..], CultureInfo.InvariantCulture);
            if (found is null && ReadHeader(image) is { } header)
                found = (image, header, Open(FileMode.Open, path));
            else
                Delete(image);
        }

        return found;
    }

    public override string SetAside(LedgerSnapshot record, bool isReset)
    {
        using var unused = LockState(CancellationToken.None);
        var place = isReset ? $"{database}-reset" : SnapshotCopies.DamagedFolderOf(database);
        var aside = Path.Combine(place, _owner);
        var file = Path.Combine(aside, Path.GetFileName(database));
        DurableFile.MakeFolder(place);
        DurableFile.MakeFolder(aside);
        if (Ask(new SqliteSnapshotStore.SaveApart(file, _owner, record)) is Status.Failure failed)
            throw new IOException($"{file} was not written: {failed.Cause.Message}", failed.Cause);
        // The record has the log. But the commands know a data folder by its journal, and an empty file is one.
        DurableFile.Write(Path.Combine(aside, "journal.db"), []);
        Replace($"{file}-images", _folder, isNeeded: record.ImageNumber != 0);
        Replace($"{file}-state", StateFolder, isNeeded: record.ChangesSince is not null);
        return aside;
    }

    /// <summary>The mark changes too often for a second copy. But a verdict must outlast a damaged database.</summary>
    public override void SaveMark(HighWaterMark mark)
    {
        if (mark.DivergedAt != _copiedVerdict)
            new SnapshotCopies(database).WriteVerdict(_owner, mark);
        _copiedVerdict = mark.DivergedAt;
        base.SaveMark(mark);
    }

    public override HighWaterMark? LoadMark() => base.LoadMark() ?? new SnapshotCopies(database).ReadVerdict(_owner);

    protected override object CheckOf(string node) => new SqliteSnapshotStore.CheckLatest(node);

    /// <summary>Moves a folder aside. If it is needed and has no files, they were moved before a crash.</summary>
    private void Replace(string place, string folder, bool isNeeded)
    {
        var target = Path.Combine(place, _owner);
        var hasFiles = Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any();
        if (hasFiles || !isNeeded)
            DurableFile.DeleteFolder(target);
        if (!hasFiles)
            return;
        DurableFile.MakeFolder(place);
        DurableFile.MoveFolder(folder, target);
    }

    private static string NameOf(long image) => $"{Prefix}{image - ImageNumbering.FirstFile}";

    /// <summary>The file with the header of the snapshot that a leader sends.</summary>
    private string HeaderOf(long image) => Path.Combine(_folder, NameOf(image) + Header);

    private SnapshotHeader? ReadHeader(long image)
    {
        try
        {
            return ((ImagePart)RaftCodec.Decode("IP", File.ReadAllBytes(HeaderOf(image)))).Header;
        }
        catch (Exception e) when (e is IOException or System.Runtime.Serialization.SerializationException)
        {
            return null;                        // an own image, or the power failed while the file was written
        }
    }

    private static FileStream Open(FileMode mode, string path) =>
        OwnFile.Open(path, mode, FileShare.ReadWrite | FileShare.Delete);
}
