using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Applies committed entries to the sessions and to the state machine, in order and each once. The applied index, the
/// sessions and the state machine are one state: they are captured and restored together, so they always match.
/// </summary>
/// <param name="machine">The state machine.</param>
/// <param name="abilities">The optional features that only the library's own state machines have.</param>
/// <param name="hashesState">Whether the state machine should compute the hash of its state.</param>
internal sealed class Applier(IStateMachine machine, MachineAbilities abilities, bool hashesState = false)
{
    private const byte ImageVersion = 1;

    /// <summary>
    /// The format version of an incremental image, which has only the changes to a state that is kept on disk.
    /// </summary>
    private const byte ChangesVersion = 2;

    private Sessions _sessions = new();
    private long _executed;                     // the last entry that the state machine got
    private ClusterConfiguration _members = ClusterConfiguration.Empty;
    private (long StateBytes, int Level)? _beforeRestore;
    private Func<CommandContext, ReadOnlyMemory<byte>, CommandAnswer>? _rehearse;

    public Applier(IStateMachine machine)
        : this(machine, machine.Abilities)
    {
    }

    /// <summary>
    /// Whether another thread restores the state machine. Then the node's thread must not call it, and reports the size
    /// and the level from before.
    /// </summary>
    public bool IsRestoring
    {
        get => _beforeRestore is not null;
        set => _beforeRestore = value ? (StateBytes, MachineLevel) : null;
    }

    /// <summary>The state machine is not open yet. Until then it counts as being restored.</summary>
    public void AwaitState() => _beforeRestore = (0, machine.Level);

    /// <summary>The index of the last applied entry.</summary>
    public long AppliedIndex { get; private set; }

    /// <summary>The cluster's time at the last applied entry, in milliseconds.</summary>
    public long ClockMs { get; private set; }

    /// <summary>The approximate size of the state in bytes, or 0 if the state machine does not report it.</summary>
    public long StateBytes => _beforeRestore?.StateBytes ?? machine.StateBytes;

    /// <summary>The memory of the sessions and their answers, in bytes.</summary>
    public long SessionBytes => _sessions.Bytes;

    /// <summary>Manages the state machine's own files, if it can keep its state on disk.</summary>
    public StateOnDisk Disk { get; } = new(machine, abilities);

    /// <summary>The hashes of the entries, of their results and of the state.</summary>
    public AppliedHashes Hashes { get; } = new(hashesState ? abilities.Hashed : null);

    /// <summary>
    /// The <see cref="StateSample.Kind"/> of the present state's hash, or 0 if it has none. All releases hash JSON in
    /// the same way, but a machine's own function may change with its level.
    /// </summary>
    public int HashKind => (hashesState ? abilities.HashLevel(machine) : null, abilities) switch
    {
        ({ }, { Immutable: not null }) => 1,
        ({ } level, { Hashed: not null }) => 2 + level,
        _ => 0,
    };

    /// <summary>The highest feature level that the state machine knows.</summary>
    public int MachineLevel => _beforeRestore?.Level ?? machine.Level;

    /// <summary>The library's feature level of the log at the last applied entry.</summary>
    public int LibraryLevel => _members.LibraryLevel;

    /// <summary>The key for page tokens at the last applied entry.</summary>
    public TokenKey TokenKey => _members.TokenKey;

    /// <summary>The memory of the changes that wait for a snapshot, or 0.</summary>
    public long UncommittedBytes => (machine as IDurableStateMachine)?.UncommittedBytes ?? 0;

    /// <summary>The feature level that a command needs in any state.</summary>
    public int LevelOf(ReadOnlyMemory<byte> command) => machine.LevelOf(command);

    /// <summary>
    /// The feature level that a command needs in the present state, and the one that it should have if all members know
    /// it.
    /// </summary>
    public (int Needed, int Wanted) LevelsOf(ReadOnlyMemory<byte> command, int logLevel)
    {
        var (needed, request) = (LevelOf(command), machine.RequestLevel(command, logLevel));
        return (request.IsRequired ? Math.Max(needed, request.Level) : needed, request.Level);
    }

    /// <summary>Whether a command can make the state larger.</summary>
    public bool MayGrow(ReadOnlyMemory<byte> command) => machine.MayGrow(command);

    /// <summary>The position of the last applied entry, for clients and state machines.</summary>
    public long Position => PositionOf(AppliedIndex);

    /// <summary>The index of the entry at a position, or 0 if the position is from an earlier epoch.</summary>
    public long IndexOf(long position) => Math.Max(0, position - PositionOf(0));

    /// <summary>Whether the leader runs each command before it appends it.</summary>
    public bool IsRehearsed => abilities.Rehearsal is not null;

    /// <summary>
    /// For a <see cref="Fork"/>: whether the next command runs as if the log already had the feature level that it
    /// needs. The leader uses this to learn whether the command succeeds before it raises the level.
    /// </summary>
    public bool GrantsLevel { get; set; }

    /// <summary>
    /// Creates a copy for running commands before they are appended. It has its own sessions, and passes each command
    /// to <paramref name="rehearse"/>, so the real state machine is untouched.
    /// </summary>
    public Applier Fork(Func<CommandContext, ReadOnlyMemory<byte>, CommandAnswer> rehearse)
    {
        using var head = new BinaryReader(new MemoryStream(Head(ImageVersion)));
        var copy = new Applier(machine, abilities) { _members = _members, _rehearse = rehearse };
        (copy.AppliedIndex, copy.ClockMs, _, copy._sessions) = ReadHead(head, ImageVersion);
        return copy;
    }

    /// <summary>Applies the next entry and returns the answer for the client.</summary>
    public CommandAnswer Apply(LogEntry entry)
    {
        if (entry.Index != AppliedIndex + 1)
            throw new InvalidOperationException($"entry {entry.Index} cannot be applied after entry {AppliedIndex}");
        if (entry.Configuration is { } members)
        {
            CheckLevel(members);
            if (members.Base.Index == entry.Index && _rehearse is null)
                abilities.BeginEpoch?.Invoke(members.Base.Position);
            Adopt(members);
        }

        AppliedIndex = entry.Index;
        ClockMs = Math.Max(ClockMs, entry.ClockMs);
        try
        {
            var answer = ApplyKind(entry);
            if (_rehearse is null)
                Hashes.Add(entry, ClockMs, answer, _executed == entry.Index, null);
            return answer;
        }
        catch (ResultDroppedException dropped)
        {
            var answer = new CommandAnswer.Forgotten(dropped.Message);
            if (entry.Session != 0)
                _sessions.Overflow(entry);
            Hashes.Add(entry, ClockMs, answer, isExecuted: true, dropped);
            return answer;
        }
    }

    /// <summary>Applies the next entry. Returns the exception that the state machine threw, or null.</summary>
    public Exception? TryApply(LogEntry entry, out CommandAnswer answer)
    {
        try
        {
            answer = Apply(entry);
            return null;
        }
        catch (Exception broken)
        {
            answer = new CommandAnswer.Unknown(broken.Message);
            return broken;
        }
    }

    private CommandAnswer ApplyKind(LogEntry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.Command when entry.Session != 0: return ApplyOnce(entry);
            case EntryKind.Command: return Execute(entry);
            case EntryKind.OpenSession: _sessions.Open(entry, PositionOf(entry.Index)); break;
            default: break;
        }

        return new CommandAnswer.Committed(PositionOf(entry.Index), entry.Term, default);
    }

    /// <summary>
    /// Queries the state machine. An empty query is a barrier: the state machine does not get it. An exception refuses
    /// the query and does not stop the node, because a query does not change the state.
    /// </summary>
    /// <param name="query">The query.</param>
    /// <param name="refusal">Gives the answer to an exception; null is <see cref="Refusal"/>.</param>
    public ClientAnswer Answer(ReadOnlyMemory<byte> query, Func<Exception, ClientAnswer>? refusal = null)
    {
        using var tokens = TokenKey.Use();
        try
        {
            return new ReadAnswer.Value(query.IsEmpty ? default : machine.Query(query), Position);
        }
        catch (Exception broken)
        {
            return (refusal ?? Refusal)(broken);
        }
    }

    /// <summary>The answer to a query that has thrown an exception.</summary>
    public static ClientAnswer Refusal(Exception broken) => broken is CommandFailedException failed
        ? new CommandAnswer.Refused(failed.Message) { FailureDetails = failed.Kind ?? FailureDetails.Bug }
        : new CommandAnswer.Refused(
            $"the state machine failed on this query: {broken.GetType().Name}: {broken.Message}")
        {
            FailureDetails = broken switch
            {
                InvalidPageTokenException => FailureDetails.Invalid,
                // These come from the node and not from the query, so another try can succeed.
                IOException or OutOfMemoryException or ObjectDisposedException => null,
                _ => FailureDetails.Bug,
            },
        };

    /// <summary>Captures the state. This is fast; another thread can write the bytes of the image later.</summary>
    public IMachineImage Capture() => new Image(Head(ImageVersion), machine.Capture());

    /// <summary>Captures the hash of a state that has a <see cref="HashKind"/>. The function may be slow.</summary>
    public Func<ulong> CaptureHash()
    {
        var (slow, known) = (abilities.Immutable?.CaptureHash(), Hashes.Last.State);
        return () => known ?? slow!().Hash;
    }

    /// <summary>Captures only the changes of a state that is on the disk, or else the whole state.</summary>
    /// <param name="changes">The changes, or null if the image has the whole state.</param>
    public IMachineImage CaptureForSnapshot(out IStateChanges? changes)
    {
        changes = Disk.Capture(Position);
        return changes is null ? Capture() : new Image(Head(ChangesVersion), changes);
    }

    /// <summary>
    /// Writes the header (index, clock, hash and sessions) of an image whose state was imported and not built from a
    /// log. The caller appends the state machine's own image.
    /// </summary>
    public static void WriteFirstHead(Stream target, long index) =>
        target.Write(Head(ImageVersion, index, 0, 0, new Sessions()));

    /// <summary>Skips the header of a whole image, and leaves the stream at the state machine's own part.</summary>
    public static void SkipHead(Stream image)
    {
        using var reader = new BinaryReader(image, System.Text.Encoding.UTF8, leaveOpen: true);
        ReadHead(reader, ImageVersion);
    }

    private byte[] Head(byte version) => Head(version, AppliedIndex, ClockMs, Hashes.Chain, _sessions);

    private static byte[] Head(byte version, long index, long clockMs, ulong hash, Sessions sessions)
    {
        using var head = new MemoryStream();
        using (var writer = new BinaryWriter(head, System.Text.Encoding.UTF8, leaveOpen: true))
        {
            writer.Write(version);
            writer.Write(index);
            writer.Write(clockMs);
            writer.Write(hash);
            sessions.WriteTo(writer);
        }

        return head.ToArray();
    }

    /// <summary>
    /// Restores an image that <see cref="Capture"/> made on this or another node. It may take long, so it runs on
    /// another thread. The applied index changes only when the state machine is restored.
    /// </summary>
    /// <param name="image">The image.</param>
    /// <param name="members">The configuration at the image's last entry.</param>
    /// <param name="since">
    /// The position to which the changes in the image belong; null if the image has the whole state.
    /// </param>
    /// <param name="lastChange">The <see cref="SnapshotHeader.LastChange"/> of the snapshot.</param>
    /// <exception cref="TooOldException">This version cannot apply the log after the image.</exception>
    /// <exception cref="StateMismatchException">The state on the disk does not fit the changes.</exception>
    public void Restore(Stream image, ClusterConfiguration members, long? since = null, long lastChange = 0)
    {
        CheckLevel(members);
        using var reader = new BinaryReader(image, System.Text.Encoding.UTF8, leaveOpen: true);
        var (index, clockMs, hash, sessions) = ReadHead(reader, since is null ? ImageVersion : ChangesVersion);
        Disk.Restore(image, since, members.PositionAt(index), lastChange);
        abilities.Configure?.Invoke(members);   // the hash of a state can depend on the level
        Disk.WhileOpen(() => Hashes.Restored(index, clockMs, hash));
        (AppliedIndex, ClockMs, _sessions, _members) = (index, clockMs, sessions, members);
    }

    private void Adopt(ClusterConfiguration members)
    {
        _members = members;
        if (_rehearse is null)
            abilities.Configure?.Invoke(members);
    }

    private static (long Index, long ClockMs, ulong Hash, Sessions Sessions) ReadHead(BinaryReader reader, byte format)
    {
        var version = reader.ReadByte();
        return version == format
            ? (reader.ReadInt64(), reader.ReadInt64(), reader.ReadUInt64(), Sessions.ReadFrom(reader))
            : throw new InvalidDataException(
                $"this node reads images of format {format}, and this one is of format {version}");
    }

    /// <summary>Writes the whole image of a snapshot that has only changes.</summary>
    /// <param name="changes">The image of the snapshot. It has the sessions.</param>
    /// <param name="state">The state at this snapshot.</param>
    /// <param name="target">Gets the image.</param>
    public static void WriteWhole(Stream changes, IMachineImage state, Stream target)
    {
        using var reader = new BinaryReader(changes, System.Text.Encoding.UTF8, leaveOpen: true);
        ReadHead(reader, ChangesVersion);
        var head = new byte[changes.Position];
        changes.Position = 0;
        changes.ReadExactly(head);
        head[0] = ImageVersion;
        target.Write(head);
        state.WriteTo(target);
    }

    private CommandAnswer ApplyOnce(LogEntry entry)
    {
        if (_sessions.Find(entry) is { } known)
            return known;
        var answer = Execute(entry);
        if (answer is not (CommandAnswer.NeedsUpgrade or CommandAnswer.NotCommitted))
            _sessions.Store(entry, answer, keepsKind: LibraryLevel >= FeatureLevel.SafeDefaults);
        return answer;
    }

    private CommandAnswer Execute(LogEntry entry)
    {
        var needed = machine.LevelOf(entry.Payload);
        var level = GrantsLevel ? Math.Max(needed, _members.Level) : _members.Level;
        // A leader of an older version may have appended the command without raising the level. Nodes of that version
        // cannot apply it, so this node refuses it too, and the states stay equal.
        if (needed >= FeatureLevels.FirstWritten && needed > level && needed <= machine.Level)
            return new CommandAnswer.NeedsUpgrade($"the command needs the feature level {needed} in the log", []);
        var position = PositionOf(_executed = entry.Index);
        using var rules = new EarlierRules(LibraryLevel);
        using var tokens = TokenKey.Use(readsPlain: true);
        try
        {
            var context = new CommandContext(position, entry.Term, ClockMs)
            {
                Level = level,
                ClockedEpoch = _members.Base.Position == 0 ? null : ClusterConfiguration.RestartsIn(_members.Epoch),
            };
            if (_rehearse is not null)
                return _rehearse(context, entry.Payload);
            var result = machine.Apply(context, entry.Payload);
            return new CommandAnswer.Committed(position, entry.Term, result);
        }
        catch (CommandFailedException failed)
        {
            return failed.TooOld is { } nodes ? new CommandAnswer.NeedsUpgrade(failed.Message, nodes)
                : failed.IsTemporary
                ? new CommandAnswer.NotCommitted(failed.Message)
                : new CommandAnswer.Failed(position, entry.Term, failed.Message) { FailureDetails = failed.Kind };
        }
    }

    private void CheckLevel(ClusterConfiguration members)
    {
        if (members.Level > machine.Level)
            throw new TooOldException(members.Level, machine.Level);
        if (members.LibraryLevel > FeatureLevel.KnownLibrary)
            throw new TooOldException(members.LibraryLevel, FeatureLevel.KnownLibrary, " of RaftAkka");
    }

    private long PositionOf(long index) => _members.PositionAt(index);

    private sealed class Image(byte[] head, IMachineImage machine) : IMachineView
    {
        // Disposes only an IMachineView. Any other image may be the state machine itself, which must stay open.
        public void Dispose() => (machine as IMachineView)?.Dispose();

        public void WriteTo(Stream target)
        {
            target.Write(head);
            machine.WriteTo(target);
        }
    }
}

/// <summary>The log needs a higher feature level than this version of the node has.</summary>
internal sealed class TooOldException(int needed, int known, string of = "") : Exception(
    needed == FeatureLevel.Tables
    ? "this group has tables, and this release's state machine is no RaftTableMachine. The data is not damaged: start "
    + "a release with that base class"
    : $"the log of this cluster needs the feature level {needed}{of}, and this version of the node knows levels up to "
    + $"{known}. Start the node with the version of the other nodes, or a newer one");
