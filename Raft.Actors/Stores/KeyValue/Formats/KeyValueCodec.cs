using System.Text;
using Raft.Actors.Store;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes and reads commands, queries and answers as bytes: the version of the format, the kind, and the fields.
/// Entries stay in logs for years, so the number and the fields of a kind never change. To change the fields, add a new
/// kind.
/// </summary>
internal static class KeyValueCodec
{
    /// <summary>The version of the format: the first byte of all messages.</summary>
    public const byte Version = 1;

    private static readonly ReadOnlyMemory<byte> WrittenAnswer = new[] { Version, (byte)Kind.Written };

    private const int LevelOfTransactions = 2;

    private enum Kind : byte
    {
        Put = 1,
        Delete = 2,
        CompareAndPut = 3,
        Execute = 4,
        Compact = 5,
        Grant = 6,
        Renew = 7,
        Revoke = 8,
        EndLeases = 9,
        Extended = 10,      // the kind of a command follows, and then its fields with those of feature level 4
        Shorten = 11,

        Get = 16,
        List = 17,
        Range = 18,
        // 19 is used up.
        Leases = 20,
        // 21 is used up.
        Page = 22,
        Transact = 23,
        LeaseTime = 24,
        PinnedPage = 25,
        Unpin = 26,

        Written = 32,
        Deleted = 33,
        Mismatch = 34,
        Found = 35,
        Missing = 36,
        Listed = 37,
        Unreadable = 38,
        OverQuota = 39,
        Executed = 40,
        Done = 41,
        Rejected = 42,
        Ranged = 43,
        Renewed = 44,
        Leased = 45,
        LeaseIds = 46,
        // 47 is used up.
        Paged = 48,
        Transacted = 49,
        TimeOfLease = 50,
    }

    /// <summary>Writes a command.</summary>
    public static ReadOnlyMemory<byte> Encode(KeyValueCommand command) => command switch
    {
        KeyValueCommand.Put put =>
            Begin(Kind.Put, put.Key, put.Value.Length).Text(put.Key).Blob(put.Value.Span).Written,
        KeyValueCommand.Delete delete =>
            Begin(Kind.Delete).Text(delete.Key).Written,
        KeyValueCommand.CompareAndPut put =>
            Begin(Kind.CompareAndPut, put.Key, put.Value.Length)
                .Text(put.Key).Blob(put.Value.Span).Number(put.IfIndex).Written,
        KeyValueCommand.Execute run when run.IsExtended is var isExtended =>
            Begin(Kind.Execute, isExtended, run.Transaction.SizeBytes).Write(run.Transaction, isExtended).Written,
        KeyValueCommand.Compact compact =>
            Begin(compact.IsOwn ? Kind.Shorten : Kind.Compact).Number(compact.Revision).Written,
        KeyValueCommand.Grant grant =>
            Begin(Kind.Grant, grant.IsExtended).Signed(grant.Lease).Number(grant.TimeToLiveMs).Written,
        KeyValueCommand.Renew renew => Begin(Kind.Renew, renew.IsExtended).All(renew.Leases, Signed).Written,
        KeyValueCommand.Revoke { IsExtended: true } revoke =>
            Begin(Kind.Revoke, isExtended: true).Signed(revoke.Lease).Number(revoke.IfUnchangedSince).Written,
        KeyValueCommand.Revoke revoke => Begin(Kind.Revoke).Number(revoke.Lease).Written,
        KeyValueCommand.EndLeases => Begin(Kind.EndLeases).Written,
        _ => throw new ArgumentOutOfRangeException(nameof(command), command, "no such command"),
    };

    /// <summary>Writes a query.</summary>
    public static ReadOnlyMemory<byte> Encode(KeyValueQuery query) => query switch
    {
        KeyValueQuery.Get get => Begin(Kind.Get).Text(get.Key).Written,
        KeyValueQuery.List list => Begin(Kind.List).Text(list.Prefix).Number(list.Limit).Text(list.After).Written,
        KeyValueQuery.Range range => Begin(Kind.Range).Write(range.Read, isExtended: false).Written,
        KeyValueQuery.Page page => Begin(Kind.Page).Write(page).Written,
        KeyValueQuery.PinnedPage page =>
            Begin(Kind.PinnedPage).Write(page.Wanted).Write(page.Pin).Number(page.Bytes).Written,
        KeyValueQuery.Unpin unpin => Begin(Kind.Unpin).Signed(unpin.Read).Written,
        KeyValueQuery.Transact read => Begin(Kind.Transact).Write(read.Transaction, isExtended: true).Written,
        KeyValueQuery.LeaseTime lease => Begin(Kind.LeaseTime).Signed(lease.Id).Flag(lease.WithKeys).Written,
        KeyValueQuery.Leases => Begin(Kind.Leases).Written,
        _ => throw new ArgumentOutOfRangeException(nameof(query), query, "no such query"),
    };

    /// <summary>Writes an answer.</summary>
    public static ReadOnlyMemory<byte> Encode(KeyValueAnswer answer) => answer switch
    {
        KeyValueAnswer.Written => WrittenAnswer,
        KeyValueAnswer.Deleted deleted => Begin(Kind.Deleted).Flag(deleted.Existed).Written,
        KeyValueAnswer.Mismatch mismatch => Begin(Kind.Mismatch).Number(mismatch.CurrentIndex).Written,
        KeyValueAnswer.Found found => Item(Begin(Kind.Found, found.Item.Value.Length), found.Item).Written,
        KeyValueAnswer.Missing => Begin(Kind.Missing).Written,
        KeyValueAnswer.Listed listed => Items(Begin(Kind.Listed, 1024), listed).Written,
        KeyValueAnswer.OverQuota over => Begin(Kind.OverQuota).Text(over.Prefix).Number(over.Bytes).Written,
        KeyValueAnswer.Unreadable unreadable => Begin(Kind.Unreadable).Text(unreadable.Problem).Written,
        KeyValueAnswer.Executed executed => ResultWriter.Of(executed.Result),
        KeyValueAnswer.Done done => Begin(Kind.Done).Number(done.Revision).Signed(done.Lease).Written,
        KeyValueAnswer.Rejected no => Begin(Kind.Rejected).Byte((byte)no.Problem).Number(no.Revision).Written,
        KeyValueAnswer.Ranged ranged => Begin(Kind.Ranged, 1024).Write(ranged.Result).Number(ranged.Revision).Written,
        KeyValueAnswer.Paged page => Begin(Kind.Paged, page.SizeBytes).Write(page.Result).Blob(page.Last.Span)
            .Number(page.Keys).Number(page.LoadedBytes).Number(page.Revision).Number(page.Term).Written,
        KeyValueAnswer.Transacted read =>
            Begin(Kind.Transacted, read.Result.Length).Blob(read.Result.Span).Number(read.Term).Written,
        KeyValueAnswer.Renewed renewed => Begin(Kind.Renewed).All(renewed.TimesToLiveMs, Signed).Written,
        KeyValueAnswer.Leased lease => Lease(Begin(Kind.Leased), lease).Written,
        KeyValueAnswer.LeaseTime time => Lease(Begin(Kind.TimeOfLease), time.Lease)
            .Number(time.ClockMs).Number(time.Term).Number(time.Revision).Written,
        KeyValueAnswer.Leases leases => Begin(Kind.LeaseIds).All(leases.Ids, Signed).Written,
        _ => throw new ArgumentOutOfRangeException(nameof(answer), answer, "no such response"),
    };

    /// <summary>Begins the answer to a transaction. <see cref="ResultWriter"/> writes the rest.</summary>
    public static CompactWriter BeginExecuted() => Begin(Kind.Executed, isExtended: false);

    /// <summary>
    /// Reads a command. If the bytes are not a command, returns null and the reason in <paramref name="problem"/>.
    /// </summary>
    public static KeyValueCommand? DecodeCommand(ReadOnlyMemory<byte> bytes, out string problem)
    {
        if (IsLater(bytes))
            return DecodeLater(bytes, out problem);
        if (!TryReadWrite(bytes, out var write, out problem))
            return null;
        var key = Encoding.UTF8.GetString(write.Key.Span);
        return write switch
        {
            { Value: null } => new KeyValueCommand.Delete(key),
            { Value: { } value, IfIndex: { } index } => new KeyValueCommand.CompareAndPut(key, value, index),
            { Value: { } value } => new KeyValueCommand.Put(key, value),
        };
    }

    /// <summary>The feature level that a command needs. A kind of a later version needs more than any level.</summary>
    public static int LevelOf(ReadOnlyMemory<byte> bytes) => bytes.Span switch
    {
        [Version, > (byte)Kind.CompareAndPut and <= (byte)Kind.EndLeases, ..] => LevelOfTransactions,
        [Version, (byte)Kind.Extended, ..] => StoreLimits.SinceLevel,
        [Version, (byte)Kind.Shorten, ..] => StoreLimits.LevelOfMarks,
        [Version, > (byte)Kind.Shorten and < (byte)Kind.Get, ..] => int.MaxValue,
        _ => 0,
    };

    /// <summary>Whether a command needs the history: it is no put or delete of one key.</summary>
    public static bool IsLater(ReadOnlyMemory<byte> bytes) => LevelOf(bytes) > 0;

    private static KeyValueCommand? DecodeLater(ReadOnlyMemory<byte> bytes, out string problem)
    {
        var kind = Open(bytes, out var reader, out problem);
        var isExtended = kind == Kind.Extended;
        kind = isExtended ? (Kind)reader.Byte() : kind;
        KeyValueCommand? command = kind switch
        {
            Kind.Execute => new KeyValueCommand.Execute(TransactionCodec.ReadTransaction(ref reader, isExtended)),
            Kind.Compact => new KeyValueCommand.Compact(reader.Number()),
            Kind.Shorten => new KeyValueCommand.Compact(reader.Number()) { IsOwn = true },
            Kind.Grant => new KeyValueCommand.Grant(reader.Signed(), reader.Number()),
            Kind.Renew => new KeyValueCommand.Renew(TransactionCodec.All(ref reader, Signed)),
            Kind.Revoke => new KeyValueCommand.Revoke(reader.Signed(), isExtended ? reader.Number() : 0),
            Kind.EndLeases => new KeyValueCommand.EndLeases(),
            _ => null,
        };
        // Nodes below level 4 cannot read a negative id, and all nodes must agree.
        if (command is not null && command.IsExtended != isExtended)
            reader.Fail(command);
        return Close(command, kind, reader, ref problem);
    }

    /// <summary>Reads a command without creating objects. The state machine uses this for each write.</summary>
    internal static bool TryReadWrite(ReadOnlyMemory<byte> bytes, out KeyValueWrite write, out string problem)
    {
        var kind = Open(bytes, out var reader, out problem);
        write = kind switch
        {
            Kind.Put => new KeyValueWrite(reader.Utf8Text(), reader.Blob(), null),
            Kind.Delete => new KeyValueWrite(reader.Utf8Text(), null, null),
            Kind.CompareAndPut => new KeyValueWrite(reader.Utf8Text(), reader.Blob(), reader.Number()),
            _ => default,
        };
        return IsWhole(kind is Kind.Put or Kind.Delete or Kind.CompareAndPut, kind, reader, ref problem);
    }

    /// <summary>Writes the answer with a found item. It includes the item's bytes without conversion.</summary>
    internal static ReadOnlyMemory<byte> EncodeFound(StoredItem item)
    {
        var answer = new MemoryStream(2 + item.SizeBytes);
        answer.WriteByte(Version);
        answer.WriteByte((byte)Kind.Found);
        item.WriteTo(answer);
        return answer.GetBuffer();
    }

    /// <summary>
    /// Reads a query. If the bytes are not a query, returns null and the reason in <paramref name="problem"/>.
    /// </summary>
    public static KeyValueQuery? DecodeQuery(ReadOnlyMemory<byte> bytes, out string problem)
    {
        var kind = Open(bytes, out var reader, out problem);
        KeyValueQuery? query = kind switch
        {
            Kind.Get => new KeyValueQuery.Get(reader.Text()),
            Kind.List => new KeyValueQuery.List(reader.Text(), Clamp(reader.Number()), reader.Text()),
            Kind.Range => new KeyValueQuery.Range(TransactionCodec.ReadRange(ref reader, isExtended: false)),
            Kind.Page => TransactionCodec.ReadPage(ref reader),
            Kind.PinnedPage => new KeyValueQuery.PinnedPage(
                TransactionCodec.ReadPage(ref reader), TransactionCodec.ReadPin(ref reader), reader.Number()),
            Kind.Unpin => new KeyValueQuery.Unpin(reader.Signed()),
            Kind.Transact => new KeyValueQuery.Transact(TransactionCodec.ReadTransaction(ref reader, isExtended: true)),
            Kind.LeaseTime => new KeyValueQuery.LeaseTime(reader.Signed(), reader.Flag()),
            Kind.Leases => new KeyValueQuery.Leases(),
            _ => null,
        };
        return Close(query, kind, reader, ref problem);
    }

    /// <summary>Reads an answer. Invalid bytes give <see cref="KeyValueAnswer.Unreadable"/>.</summary>
    public static KeyValueAnswer DecodeAnswer(ReadOnlyMemory<byte> bytes)
    {
        var kind = Open(bytes, out var reader, out var problem);
        KeyValueAnswer? answer = kind switch
        {
            Kind.Written => KeyValueAnswer.Written.Instance,
            Kind.Deleted => new KeyValueAnswer.Deleted(reader.Flag()),
            Kind.Mismatch => new KeyValueAnswer.Mismatch(reader.Number()),
            Kind.Found => new KeyValueAnswer.Found(Item(ref reader)),
            Kind.Missing => KeyValueAnswer.Missing.Instance,
            Kind.Listed => Items(ref reader),
            Kind.OverQuota => new KeyValueAnswer.OverQuota(reader.Text(), reader.Number()),
            Kind.Unreadable => new KeyValueAnswer.Unreadable(reader.Text()),
            Kind.Executed => new KeyValueAnswer.Executed(TransactionCodec.ReadResult(ref reader)),
            Kind.Done => new KeyValueAnswer.Done(reader.Number(), reader.Signed()),
            Kind.Rejected => new KeyValueAnswer.Rejected((StoreProblem)reader.Byte(), reader.Number()),
            Kind.Ranged => new KeyValueAnswer.Ranged(TransactionCodec.ReadItems(ref reader), reader.Number()),
            Kind.Paged => new KeyValueAnswer.Paged(
                TransactionCodec.ReadItems(ref reader), reader.Blob(), reader.Number(), reader.Number(),
                reader.Number(), reader.Number()),
            Kind.Transacted => new KeyValueAnswer.Transacted(reader.Blob(), reader.Number()),
            Kind.Renewed => new KeyValueAnswer.Renewed(TransactionCodec.All(ref reader, Signed)),
            Kind.Leased => Lease(ref reader),
            Kind.TimeOfLease =>
                new KeyValueAnswer.LeaseTime(Lease(ref reader), reader.Number(), reader.Number(), reader.Number()),
            Kind.LeaseIds => new KeyValueAnswer.Leases(TransactionCodec.All(ref reader, Signed)),
            _ => null,
        };
        return Close(answer, kind, reader, ref problem) ?? new KeyValueAnswer.Unreadable(problem);
    }

    // The capacity is the length of the command, because the log keeps this array in memory.
    private static CompactWriter Begin(Kind kind, string key, int valueBytes)
    {
        const int kindAndLengths = 8, condition = 10;
        var room = kindAndLengths + (kind == Kind.CompareAndPut ? condition : 0);
        return new CompactWriter(room + Encoding.UTF8.GetByteCount(key) + valueBytes).Byte(Version).Byte((byte)kind);
    }

    private static CompactWriter Begin(Kind kind, int payload = 0) =>
        new CompactWriter(payload + 64).Byte(Version).Byte((byte)kind);

    private static CompactWriter Begin(Kind kind, bool isExtended, int fieldBytes = 24)
    {
        var to = new CompactWriter(fieldBytes + (isExtended ? 3 : 2)).Byte(Version);
        return (isExtended ? to.Byte((byte)Kind.Extended) : to).Byte((byte)kind);
    }

    private static Kind Open(ReadOnlyMemory<byte> bytes, out CompactReader reader, out string problem)
    {
        reader = new CompactReader(bytes);
        var version = reader.Byte();
        var kind = (Kind)reader.Byte();
        problem = (reader.Broken, version) switch
        {
            (true, _) => "the bytes are too short",
            (_, Version) => "",
            _ => $"the format version is {version}, but this node reads version {Version}",
        };
        return problem.Length == 0 ? kind : default;
    }

    private static T? Close<T>(T? message, Kind kind, CompactReader reader, ref string problem)
        where T : class => IsWhole(message is not null, kind, reader, ref problem) ? message : null;

    private static bool IsWhole(bool isKnown, Kind kind, CompactReader reader, ref string problem)
    {
        if (isKnown && reader.Complete)
            return true;
        if (problem.Length == 0)
            problem = isKnown
                ? $"the fields of kind {(byte)kind} are damaged"
                : $"this node does not know kind {(byte)kind}";
        return false;
    }

    private static CompactWriter Item(CompactWriter writer, KeyValueItem item) =>
        writer.Text(item.Key).Blob(item.Value.Span).Number(item.Index).Number(item.Term);

    private static KeyValueItem Item(ref CompactReader reader) =>
        new(reader.Text(), reader.Blob(), reader.Number(), reader.Number());

    private static CompactWriter Items(CompactWriter writer, KeyValueAnswer.Listed listed)
    {
        writer.Flag(listed.More).Number(listed.Items.Count);
        foreach (var item in listed.Items)
            Item(writer, item);
        return writer;
    }

    private static KeyValueAnswer.Listed Items(ref CompactReader reader)
    {
        var more = reader.Flag();
        var items = new List<KeyValueItem>();
        for (var left = reader.Number(); left > 0 && !reader.Broken; left--)
            items.Add(Item(ref reader));
        return new KeyValueAnswer.Listed(items, more);
    }

    private static CompactWriter Lease(CompactWriter writer, KeyValueAnswer.Leased lease) => writer
        .Signed(lease.Id).Number(lease.TimeToLiveMs).Number(lease.LeftMs)
        .All(lease.Keys, (key, to) => to.Blob(key.Span));

    private static KeyValueAnswer.Leased Lease(ref CompactReader reader) => new(
        reader.Signed(), reader.Number(), reader.Number(),
        TransactionCodec.All(ref reader, (ref CompactReader key) => key.Blob()));

    private static void Signed(long number, CompactWriter to) => to.Signed(number);

    private static long Signed(ref CompactReader from) => from.Signed();

    private static int Clamp(long number) => (int)Math.Min(number, int.MaxValue);
}

/// <summary>A write to the key-value store. Its texts are parts of the command's bytes.</summary>
/// <param name="Key">The key, valid UTF-8.</param>
/// <param name="Value">The value to store, or null to delete the key.</param>
/// <param name="IfIndex">The required position of the key's last write, or null for no condition.</param>
internal readonly record struct KeyValueWrite(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte>? Value, long? IfIndex);
