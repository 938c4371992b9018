using Raft.Actors.Machines;

namespace Raft.Persistence.Machine;

/// <summary>One atomic change of a journal. Many share a command, and each has a result of its own.</summary>
internal abstract record JournalOperation
{
    private enum Kind : byte
    {
        Append = 1,
        DeleteEvents,
        Purge,
        SaveSnapshot,
        DeleteSnapshots,
        AddPart,
        RunUpload,
        BeginImport,
        ImportEvents,
        ImportHighest,
        EndImport,
        DropUpload,
        Guard,
        Forget,
        Expect,
    }

    /// <summary>An operation of a persistent actor, which a <see cref="Guard"/> can stop.</summary>
    public interface IOfId
    {
        ReadOnlyMemory<byte> Id { get; }
    }

    /// <summary>Whether it can add data.</summary>
    public bool MayGrow =>
        this is not (DeleteEvents or DeleteSnapshots or Purge or EndImport or DropUpload or Guard or Forget or Expect);

    /// <summary>Returns null if the bytes are not a valid operation.</summary>
    public static JournalOperation? Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new CompactReader(bytes);
        JournalOperation? read = (Kind)from.Byte() switch
        {
            Kind.Append => new Append(from.Name(), from.Bounded(), from.Bounded(), ReadEvents(ref from)),
            Kind.DeleteEvents => new DeleteEvents(from.Name(), from.Number()),
            Kind.Purge => new Purge(),
            Kind.SaveSnapshot =>
                new SaveSnapshot(from.Name(), from.Bounded(), from.Number(), from.Number(), from.Blob()),
            Kind.DeleteSnapshots => new DeleteSnapshots(from.Name(), from.Range(), from.Range()),
            Kind.AddPart => new AddPart(from.Number(), from.Number(), from.Blob()),
            Kind.RunUpload => new RunUpload(from.Number()),
            Kind.BeginImport => new BeginImport(),
            Kind.ImportEvents => ReadImport(ref from),
            Kind.ImportHighest => new ImportHighest(from.Name(), from.Bounded()),
            Kind.EndImport => new EndImport(from.Bounded()),
            Kind.DropUpload => new DropUpload(from.Number()),
            Kind.Guard => new Guard(from.Number()),
            Kind.Forget => new Forget(from.Name()),
            Kind.Expect => new Expect(from.Number()),
            _ => null,
        };
        return from.Complete ? read : null;
    }

    public ReadOnlyMemory<byte> ToBytes() => (this switch
    {
        Append one => Write(
            Begin(Kind.Append, one.Id.Length + SizeOf(one.Events)).Blob(one.Id.Span).Number(one.After).Number(one.Last),
            one.Events),
        DeleteEvents one => Begin(Kind.DeleteEvents).Blob(one.Id.Span).Number(one.UpTo),
        Purge => Begin(Kind.Purge),
        SaveSnapshot one => Begin(Kind.SaveSnapshot)
            .Blob(one.Id.Span).Number(one.Number).Number(one.Ticks).Number(one.Upload).Blob(one.Bytes.Span),
        DeleteSnapshots one => Begin(Kind.DeleteSnapshots).Blob(one.Id.Span).Range(one.Numbers).Range(one.Ticks),
        AddPart one => Begin(Kind.AddPart).Number(one.Upload).Number(one.Expected).Blob(one.Bytes.Span),
        RunUpload one => Begin(Kind.RunUpload).Number(one.Upload),
        BeginImport => Begin(Kind.BeginImport),
        ImportEvents one => one.Offsets.Aggregate(
            Write(Begin(Kind.ImportEvents, SizeOf(one.Events)), one.Events), (to, offset) => to.Number(offset)),
        ImportHighest one => Begin(Kind.ImportHighest).Blob(one.Id.Span).Number(one.Highest),
        EndImport one => Begin(Kind.EndImport).Number(one.LastOffset),
        DropUpload one => Begin(Kind.DropUpload).Number(one.Upload),
        Guard one => Begin(Kind.Guard).Number(one.KnownAt),
        Forget one => Begin(Kind.Forget).Blob(one.Id.Span),
        Expect one => Begin(Kind.Expect).Number(one.Highest),
        _ => throw new InvalidOperationException($"{GetType().Name} has no format"),
    }).Written;

    private static CompactWriter Begin(Kind kind, int bytes = 0) => new CompactWriter(bytes + 32).Byte((byte)kind);

    private static int SizeOf(IReadOnlyList<JournalEvent> events) => events.Sum(one => one.Bytes.Length + 8);

    private static CompactWriter Write(CompactWriter to, IReadOnlyList<JournalEvent> events) =>
        events.Aggregate(to.Number(events.Count), (writer, one) => writer.Blob(one.Bytes.Span));

    private static List<JournalEvent> ReadEvents(ref CompactReader from)
    {
        var (events, items) = (new List<JournalEvent>(1), 0);
        for (var left = from.Number(); left > 0; left--)
        {
            if (JournalEvent.Read(from.Blob()) is not { } one
                || (items += 1 + one.Tags.Length) > JournalLimits.WriteItems)
                return from.Fail(events);
            events.Add(one);
        }

        return events;
    }

    private static ImportEvents ReadImport(ref CompactReader from)
    {
        var events = ReadEvents(ref from);
        var offsets = new long[events.Count];
        for (var i = 0; i < offsets.Length; i++)
            offsets[i] = from.Bounded();
        return new ImportEvents(events, offsets);
    }

    /// <summary>
    /// Stores events if their writer knows all earlier ones. The numbers of rejected events are used up too: otherwise
    /// another writer could fill the gap, and both would expect the same next number.
    /// </summary>
    /// <param name="Id">The persistence id.</param>
    /// <param name="After">The number that must be the highest.</param>
    /// <param name="Last">The highest number afterwards.</param>
    /// <param name="Events">The events, with ascending numbers between the two.</param>
    public sealed record Append(ReadOnlyMemory<byte> Id, long After, long Last, IReadOnlyList<JournalEvent> Events)
        : JournalOperation, IOfId;

    /// <summary>
    /// Hides events from their id at once, and removes some of their rows. If it is unfinished, repeat it with 0,
    /// which only removes more rows.
    /// </summary>
    public sealed record DeleteEvents(ReadOnlyMemory<byte> Id, long UpTo) : JournalOperation, IOfId;

    /// <summary>
    /// Lets the next operation pass only if its id has the same life as at a position, and no restore has come since.
    /// Before <see cref="JournalLives"/> it is an invalid operation and changes nothing, in all versions. So a client
    /// can always send it, and is fenced from the moment at which the level rises.
    /// </summary>
    public sealed record Guard(long KnownAt) : JournalOperation;

    /// <summary>
    /// Lets the next <see cref="Forget"/> pass only if its id has this highest number. It stands before that
    /// operation's guard. Below <see cref="Level"/> it is an invalid operation and changes nothing, in all versions.
    /// </summary>
    public sealed record Expect(long Highest) : JournalOperation
    {
        /// <summary>The feature level from which it has an effect.</summary>
        public const int Level = 4;
    }

    /// <summary>
    /// Ends the life of an id, hides all its data from it at once, and removes some of its rows. If it is unfinished,
    /// go on as for <see cref="DeleteEvents"/>.
    /// </summary>
    public sealed record Forget(ReadOnlyMemory<byte> Id) : JournalOperation, IOfId;

    /// <summary>Removes more rows of any deleted events and forgotten ids.</summary>
    public sealed record Purge : JournalOperation;

    /// <summary>Stores a snapshot: the parts of an upload, or with the upload 0 these bytes.</summary>
    public sealed record SaveSnapshot(
        ReadOnlyMemory<byte> Id, long Number, long Ticks, long Upload, ReadOnlyMemory<byte> Bytes)
        : JournalOperation, IOfId;

    /// <summary>Deletes snapshots, the oldest first. If it is unfinished, go on at the number of the result.</summary>
    public sealed record DeleteSnapshots(ReadOnlyMemory<byte> Id, Interval Numbers, Interval Ticks)
        : JournalOperation, IOfId;

    /// <summary>Adds the next part of an upload. With 0 it begins one, and the result has its number.</summary>
    public sealed record AddPart(long Upload, long Expected, ReadOnlyMemory<byte> Bytes) : JournalOperation;

    /// <summary>Carries out the <see cref="Append"/> or <see cref="ImportEvents"/> whose bytes were uploaded.</summary>
    public sealed record RunUpload(long Upload) : JournalOperation;

    /// <summary>Removes the parts of an upload that will not be finished.</summary>
    public sealed record DropUpload(long Upload) : JournalOperation;

    /// <summary>Closes an empty journal to actors, or continues an import. The result has the last offset.</summary>
    public sealed record BeginImport : JournalOperation;

    /// <summary>Stores events with their offsets. It ends at an invalid one, whose offset is in the result.</summary>
    public sealed record ImportEvents(IReadOnlyList<JournalEvent> Events, IReadOnlyList<long> Offsets)
        : JournalOperation;

    /// <summary>Raises the highest number of an id.</summary>
    public sealed record ImportHighest(ReadOnlyMemory<byte> Id, long Highest) : JournalOperation;

    /// <summary>Opens the journal to actors. New events get offsets after the given one.</summary>
    public sealed record EndImport(long LastOffset) : JournalOperation;
}
