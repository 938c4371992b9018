using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Persistence.Machine;

/// <summary>
/// The events and snapshots of persistent actors, as a state machine. Their bytes are opaque, so a node needs no types
/// of the application. Only the changes since the node's last snapshot are in memory.
/// </summary>
internal sealed class JournalMachine : IDurableStateMachine, IHashedState
{
    private const long LoadStepBytes = 32 << 20;

    private RowStore _rows = new();
    private ClusterConfiguration _members = ClusterConfiguration.Empty;
    private StateFolder<RowFile>? _folder;
    private StateOpener<RowFile>? _opener;

    /// <summary>They must be the same on all nodes.</summary>
    public JournalLimits Limits { get; init; } = new();

    /// <inheritdoc cref="MachineAbilities.SupportedBytes"/>
    public long SupportedBytes { get; init; } = long.MaxValue;

    public int Level => JournalOperation.Expect.Level;

    public long StateBytes => _rows.Head.Rows.Bytes;

    public long UncommittedBytes => _folder is null ? 0 : _rows.UncommittedBytes;

    public ulong StateHash => _rows.Head.Hash;

    MachineAbilities IStateMachine.Abilities => new()
    {
        Hashed = this,
        IsBuiltIn = true,
        StopsWhenOutnumbered = true,            // actors on both sides would store different events under one number
        Configure = members => _members = members,
        Scrub = Scrub,
        Shrink = () => _rows.File?.Shrink(),
        SupportedBytes = SupportedBytes,
        Measure = _ => _folder is null ? new(_rows.MemoryBytes) : new(0, Changes: _rows.MemoryBytes),
        ReserveFor = command =>
            JournalCommand.KindOf(command) == CommandKind.Reserved ? JournalLimits.ReserveBytes : 0,
    };

    public bool MayGrow(ReadOnlyMemory<byte> command) => JournalCommand.MayGrow(command);

    public int LevelOf(ReadOnlyMemory<byte> command) => JournalCommand.LevelOf(command);

    /// <remarks>
    /// Only a restore and a forgotten id need guards, so other journals can still go back to 0.4.0. Below the level a
    /// guard stops nothing, and one silent member keeps the level from rising. So the command of an actor from before
    /// the restore requires it. An actor's Forget is fenced as soon as all members can do that.
    /// </remarks>
    public LevelRequest RequestLevel(ReadOnlyMemory<byte> command, int logLevel)
    {
        if (JournalCommand.KindOf(command) == CommandKind.Forgets
            && JournalCommand.Read(command)?.Exists(one => one is JournalOperation.Expect) == true)
            return new(JournalOperation.Expect.Level);
        var start = Math.Max(JournalLives.EpochStartOf(_members), _members.Base.Jump);
        return start == 0 ? default : new(JournalLives.Level, !JournalLives.AreOn(logLevel, _members)
            && JournalCommand.Read(command)?.OfType<JournalOperation.Guard>().Any(one => one.KnownAt < start) == true);
    }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var operations = JournalCommand.Read(command)
            ?? throw new CommandFailedException("the bytes are not a command of the journal");
        var lives = JournalLives.Of(context, _members);
        lock (_rows.Gate)
            return JournalResult.Write(new JournalWriter(_rows, context, lives, Limits).Apply(operations));
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        lock (_rows.Gate)
            return Answer(_rows.View, JournalQuery.Read(query));
    }

    /// <remarks>
    /// A query that waits holds neither memory nor a connection: it takes its view when it runs. So it can include
    /// later commands than the node reports, which a linearizable read may.
    /// </remarks>
    public Func<ReadOnlyMemory<byte>>? QueryInBackground(ReadOnlyMemory<byte> query)
    {
        var (rows, asked) = (_rows, JournalQuery.Read(query));
        return asked.IsFast(rows.OffsetOnDisk) ? null : () => rows.Read(view => Answer(view, asked));
    }

    /// <inheritdoc cref="RowStore.Read"/>
    public T Read<T>(Func<RowView, T> read) => _rows.Read(read);

    public long Open(string folder, long memoryBytes) => (_opener = new(_folder = RowFile.FolderAt(folder))).Position;

    public IStateChanges? CaptureChanges(long index) => _folder is null ? null : _rows.Capture(index, _folder);

    public IMachineImage Capture()
    {
        var view = _rows.Open();
        return new WholeImage(view.Disk, () => view);
    }

    public IMachineView OpenView()
    {
        var reader = _rows.File!.OpenView();
        return new WholeImage(reader, reader.View);
    }

    public void Resume(Stream changes, long index) => _opener!.Resume(
        index,
        fileAt => RowImage.Read(changes, read => fileAt(read.Since).Commit(read.Since, index, read.Head, read.Rows)),
        file => _rows = new RowStore(file));

    public void Restore(Stream image) => Restore(image, 0);

    public void Restore(Stream image, long index)
    {
        _rows.Dispose();                        // the image is durable, and its file needs the room
        if (_opener?.TakeAt(index, _ => true) is { } found)
            Own(found, () => { });
        else
            RowImage.Read(image, read => Load(read, index));
    }

    public byte[]? Scrub(byte[] from, long maxBytes)
    {
        using var reader = _rows.File?.OpenView();
        var place = new CompactReader(from);    // without bytes it gives the first key
        var start = Row.Key((RowTable)place.Byte(), place.Blob(), place.Number());
        var rows = Row.Tables.Skip((int)start.Table + 1).Select(table => Row.Key(table)).Prepend(start)
            .SelectMany(key => reader?.From(key, RowView.Forward) ?? []);
        return rows.FirstOrDefault(row => (maxBytes -= row.Sum.Bytes) <= 0) is { } last
            ? new CompactWriter().Byte((byte)last.Table).Blob(last.Name.Span).Number(last.Number + 1).Written.ToArray()
            : null;
    }

    public void Dispose()
    {
        _opener?.Dispose();
        _rows.Dispose();
    }

    private ReadOnlyMemory<byte> Answer(RowView view, JournalQuery query) =>
        new JournalReader(view, Limits).Answer(query).ToBytes();

    private void Load(RowImage image, long index)
    {
        if (image.Since != 0)
            throw new InvalidDataException("The image has only the changes of a journal.");
        if (_folder is null || index == 0)
        {
            var memory = new RowStore();
            foreach (var row in image.Rows)
                memory.Put(row);
            (memory.Head, _rows) = (image.Head, memory);
            return;
        }

        using var rows = image.Rows.GetEnumerator();
        var (file, hasMore) = (_folder.Create(), true);
        Own(file, () =>
        {
            while (hasMore)
                file.Load(NextStep());
            file.Commit(0, index, image.Head, []);
        });

        IEnumerable<Row> NextStep()
        {
            for (var bytes = 0L; bytes < LoadStepBytes && (hasMore = rows.MoveNext()); bytes += rows.Current.Sum.Bytes)
                yield return rows.Current;
        }
    }

    /// <summary>Makes a file the state, or closes it.</summary>
    private void Own(RowFile file, Action fill)
    {
        try
        {
            fill();
            _rows = new RowStore(file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private sealed class WholeImage(RowReader? reader, Func<RowView> open) : IMachineView
    {
        public void WriteTo(Stream target)
        {
            var view = open();
            new RowImage(0, view.Head, view.All()).WriteTo(target);
        }

        public void Dispose() => reader?.Dispose();
    }
}
