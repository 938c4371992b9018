using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Security;

namespace Raft.Actors.Storage;

/// <summary>
/// Stores images in parts with the node's snapshot plug-in, for plug-ins that have no folder of their own. Each part is
/// a snapshot for the plug-in. An unfinished image, and one that is read, is in a temporary file.
/// </summary>
/// <param name="system">The node's system.</param>
/// <param name="store">The plug-in's actor.</param>
/// <param name="owner">The persistence id of the node.</param>
/// <param name="patience">The time limit for one request to the plug-in.</param>
internal class PluginImages(ActorSystem system, IActorRef store, string owner, TimeSpan patience) : IImageStore
{
    /// <summary>The end of the persistence id of a high-water mark.</summary>
    public const string MarkEnding = "/mark";

    private const int PartBytes = 256 << 10;

    public virtual long? FreeBytes => null;

    public virtual SharedDisk? Disk => null;

    public virtual long? MeasureFreeBytes() => null;

    public virtual long FirstNumber => 1;

    public virtual string? StateFolder => null;

    public IDisposable? LockState(CancellationToken stopped) =>
        StateFolder is { } folder ? FolderLock.Take(folder, stopped) : null;

    /// <summary>The id of the node's journal plug-in.</summary>
    public string Journal { get; init; } = "";

    /// <summary>The folder for temporary files.</summary>
    protected virtual string Temporary => Path.GetTempPath();

    /// <summary>
    /// Creates the store of a node: a folder beside the database of <see cref="SqliteSnapshotStore"/>, or another
    /// plug-in.
    /// </summary>
    /// <param name="system">The node's system.</param>
    /// <param name="owner">The persistence id of the node.</param>
    /// <param name="settings">The plug-in, and its time limit.</param>
    public static IImageStore Of(ActorSystem system, string owner, NodeSettings settings)
    {
        var patience = settings.SnapshotDeadline;
        var store = Akka.Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(settings.SnapshotPluginId);
        var config = system.Settings.Config.Section(settings.SnapshotPluginId)!;
        return SqliteSnapshotStore.FileOf(config) is { } file
            ? new ImageFolder(file, system, store, owner, patience) { Journal = settings.JournalPluginId }
            : new PluginImages(system, store, owner, patience) { Journal = settings.JournalPluginId };
    }

    /// <summary>All persistence ids under which a node can have snapshots.</summary>
    public static IEnumerable<string> NamesOf(string owner) =>
        [.. Enumerable.Range(1, SnapshotManager.MostImages).Select(n => NameOf(owner, n)), owner + MarkEnding, owner];

    public virtual Stream Create(long image, SnapshotHeader? header)
    {
        var path = Path.Combine(Temporary, Path.GetRandomFileName());
        var file = OwnFile.Open(path, FileMode.CreateNew, FileShare.ReadWrite | FileShare.Delete);
        File.Delete(path);                      // so it is gone after a crash too. It exists until it is closed.
        return file;
    }

    public virtual Stream InSteps(Stream created) => created;

    public virtual void Complete(long image, Stream written)
    {
        Delete(image);
        written.Position = 0;
        var checksum = 0u;
        for (var number = 1; written.Position < written.Length; number++)
        {
            var offset = written.Position;
            var data = new byte[Math.Min(PartBytes, written.Length - offset)];
            written.ReadExactly(data);
            checksum = Crc32C.Append(checksum, data);
            Save(NameOf(image), number, new ImagePart(null, offset, checksum, data));
        }
    }

    public virtual Stream Read(long image)
    {
        var whole = Create(image, null);
        for (var number = 1; Load(NameOf(image), number) is ImagePart part; number++)
            whole.Write(part.Data.Span);
        whole.Position = 0;
        return whole;
    }

    public virtual void Delete(long image) =>
        Ask(new DeleteSnapshots(NameOf(image), new SnapshotSelectionCriteria(long.MaxValue, DateTime.MaxValue)));

    public virtual (long Image, SnapshotHeader Header, Stream Written)? Resume(IReadOnlyCollection<long> kept)
    {
        // A node uses the lowest free number, so there are no others.
        for (var image = FirstNumber; image < FirstNumber + SnapshotManager.MostImages; image++)
        {
            if (!kept.Contains(image))
                Delete(image);
        }

        return null;
    }

    public virtual bool DeleteState() => false;

    public virtual string? SetAside(LedgerSnapshot record, bool isReset) => null;

    public (LedgerSnapshot? Snapshot, IReadOnlyList<RaftEvent> Events) ReadBetween(long position, long last) =>
        (Load(owner, position) as LedgerSnapshot,
            EventReader.Read(system, Journal, owner, position + 1, last, patience));

    public void CheckRecord()
    {
        if (Ask(CheckOf(owner)) is LoadSnapshotFailed failed)
            throw new IOException($"the latest snapshot cannot be read: {failed.Cause.Message}", failed.Cause);
    }

    public virtual void SaveMark(HighWaterMark mark) => Save(NameOfMark, 1, mark);

    public virtual HighWaterMark? LoadMark() => Load(NameOfMark, 1) as HighWaterMark;

    /// <summary>The request that reads the latest snapshot of a node.</summary>
    protected virtual object CheckOf(string node) =>
        new LoadSnapshot(node, SnapshotSelectionCriteria.Latest, long.MaxValue);

    /// <summary>Deletes all images in the database of <see cref="SqliteSnapshotStore"/>, except some.</summary>
    protected void DeletePartsExcept(IEnumerable<long> kept) =>
        Ask(new SqliteSnapshotStore.DeleteOthers(NameOf(null), [.. kept.Select(image => NameOf(image))]));

    /// <summary>Sends a request to the plug-in, and waits for the answer.</summary>
    /// <exception cref="IOException">There is no answer in time.</exception>
    protected object Ask(object request)
    {
        try
        {
            return store.Ask<object>(request, patience).GetAwaiter().GetResult();
        }
        catch (AskTimeoutException late)
        {
            throw new IOException($"the snapshot store has not responded for {patience.TotalSeconds:0.#} s", late);
        }
    }

    private void Save(string name, int number, object record)
    {
        var metadata = new SnapshotMetadata(name, number, system.Scheduler.Now.UtcDateTime);
        if (Ask(new SaveSnapshot(metadata, record)) is SaveSnapshotFailure failed)
            throw new IOException($"{name} was not saved: {failed.Cause.Message}", failed.Cause);
    }

    private object? Load(string name, long number) =>
        Ask(new LoadSnapshot(name, new SnapshotSelectionCriteria(number, DateTime.MaxValue, number), number)) switch
        {
            LoadSnapshotResult { Snapshot: { } found } when found.Metadata.SequenceNr == number => found.Snapshot,
            LoadSnapshotFailed failed => throw new IOException(
                $"{name} cannot be read: {failed.Cause.Message}", failed.Cause),
            _ => null,
        };

    private string NameOfMark => owner + MarkEnding;

    private string NameOf(long? image) => NameOf(owner, image);

    private static string NameOf(string owner, long? image) => $"{owner}/image{image}";
}
