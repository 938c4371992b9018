namespace Raft.Actors.Protocol.Serialization;

/// <summary>The bytes of an answer in two pieces, so that a large result needs no copy.</summary>
/// <param name="Manifest">The type of the answer.</param>
/// <param name="Start">The first bytes.</param>
/// <param name="Rest">All other bytes.</param>
internal sealed record EncodedAnswer(string Manifest, ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> Rest)
{
    public long Length => (long)Start.Length + Rest.Length;
}

/// <summary>The formats of answers in parts.</summary>
internal static class PartCodec
{
    public static IEnumerable<Format> Formats =>
    [
        Format.Message<AnswerOffer>("LO", Write, ReadOffer),
        Format.Message<FetchPart>("LF", Write, ReadFetch),
        Format.Message<AnswerPart>("LP", Write, ReadPart),
        Format.Message<ReleaseAnswer>(
            "LR", (to, release) => to.Fixed64(1, release.Transfer),
            from => new ReleaseAnswer(ReadFetch(from).Transfer)),
    ];

    /// <summary>Writes an answer. A result is its last field, and stays where it is.</summary>
    public static EncodedAnswer Encode(ClientAnswer answer) => answer switch
    {
        CommandAnswer.Committed done => Before(done with { Result = default }, 3, done.Result),
        ReadAnswer.Value value => Before(value with { Result = default }, 2, value.Result),
        _ => new(RaftCodec.ManifestOf(answer), default, RaftCodec.Encode(answer)),
    };

    /// <summary>Reads a complete answer. Returns null if the bytes are not an answer to a request.</summary>
    public static ClientAnswer? Decode(string manifest, byte[] bytes)
    {
        try
        {
            return RaftCodec.ReadWithin(manifest, new WireReader(bytes, 0, bytes.Length), IsWhole) as ClientAnswer;
        }
        catch (Exception cause) when (cause is WireException or ArgumentException)
        {
            return null;
        }
    }

    private static bool IsWhole(Type type) =>
        type.IsSubclassOf(typeof(ClientAnswer)) && type != typeof(AnswerOffer) && type != typeof(AnswerPart);

    private static EncodedAnswer Before(ClientAnswer empty, int field, ReadOnlyMemory<byte> result)
    {
        using var head = new WireWriter();
        head.HeadOfBytes(field, result.Length);
        return new(RaftCodec.ManifestOf(empty), (byte[])[.. RaftCodec.Encode(empty), .. head.ToArray()], result);
    }

    private static void Write(WireWriter to, AnswerOffer offer)
    {
        to.Fixed64(1, offer.Transfer);
        to.Text(2, offer.Manifest);
        to.Bytes(3, offer.Start);
        to.Number(4, offer.Length);
        to.Number(5, offer.PartBytes);
    }

    private static AnswerOffer ReadOffer(WireReader from)
    {
        var (transfer, manifest, start, length, partBytes) = (0L, "", ReadOnlyMemory<byte>.Empty, 0L, 0);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: transfer = from.Fixed64(); break;
                case 2: manifest = from.Text(); break;
                case 3: start = from.Bytes(); break;
                case 4: length = from.Number(); break;
                case 5: partBytes = from.SmallNumber(); break;
                default: from.Skip(); break;
            }
        }

        return new AnswerOffer(transfer, manifest, start, length, partBytes);
    }

    private static void Write(WireWriter to, FetchPart fetch)
    {
        to.Fixed64(1, fetch.Transfer);
        to.NumberOrNull(2, fetch.Offset);
    }

    private static FetchPart ReadFetch(WireReader from)
    {
        var transfer = 0L;
        long? offset = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: transfer = from.Fixed64(); break;
                case 2: offset = from.Number(); break;
                default: from.Skip(); break;
            }
        }

        return new FetchPart(transfer, offset);
    }

    private static void Write(WireWriter to, AnswerPart part)
    {
        to.Fixed64(1, part.Transfer);
        to.Number(2, part.Offset);
        to.Number(3, part.IsGone ? 1 : 0);
        to.Bytes(4, part.Data);
    }

    private static AnswerPart ReadPart(WireReader from)
    {
        var (transfer, offset, isGone, data) = (0L, 0L, false, ReadOnlyMemory<byte>.Empty);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: transfer = from.Fixed64(); break;
                case 2: offset = from.Number(); break;
                case 3: isGone = from.Flag(); break;
                case 4: data = from.Bytes(); break;
                default: from.Skip(); break;
            }
        }

        return new AnswerPart(transfer, offset, data, isGone);
    }
}
