using System.Collections.Immutable;
using System.IO.Compression;

namespace Raft.Actors.Machines;

/// <summary>What the receipt of a line is for.</summary>
/// <param name="Hash">A hash of the line and its shard.</param>
/// <param name="Lineage">See <see cref="CorrectionRequest.Lineages"/>.</param>
internal readonly record struct LineId(UInt128 Hash, int Lineage);

/// <summary>A request on its way to the leader.</summary>
/// <param name="User">Who has sent it.</param>
/// <param name="Shard">The number of the shard that gets it. It is 1 for a group that is no shard.</param>
/// <param name="Request">The request.</param>
internal sealed record CorrectionOrder(string User, int Shard, CorrectionRequest Request)
{
    /// <summary>The lines that must have their receipts. Otherwise the leader skips this one.</summary>
    public ImmutableArray<LineId> After { get; init; } = [];

    /// <summary>That of its first line.</summary>
    public LineId Id => new(CorrectionJson.IdOf(Request.Lines[0], Shard), Request.Lineages.ElementAtOrDefault(0));

    /// <summary>
    /// The answers that count among those to the orders of <see cref="Split"/>, which are null for an error. Only the
    /// last of them can be about a line that is not done.
    /// </summary>
    public static List<CorrectionAnswer> Decided(IEnumerable<CorrectionAnswer?> answers)
    {
        List<CorrectionAnswer> decided = [];
        foreach (var answer in answers)
        {
            if (answer is null or { Outcome: CorrectionOutcome.Skipped } || decided is [.., { IsDone: false }])
                break;
            decided.Add(answer with { Line = answer.Line + decided.Count });
        }

        return decided;
    }

    /// <exception cref="CommandFailedException">The bytes are anything else.</exception>
    public static CorrectionOrder Read(ReadOnlyMemory<byte> body)
    {
        var from = new CompactReader(body);
        var (user, shard, length, packed) = (from.Text(), (int)from.Number(), from.Number(), from.Blob());
        var after = from.Complete ? [] : from.List((ref rest) =>
            new LineId(new((ulong)rest.Fixed(), (ulong)rest.Fixed()), (int)rest.Number()));
        var json = new byte[Math.Clamp(length, 0, CorrectionRequest.MaxBytes)];
        try
        {
            return from.Complete && BrotliDecoder.TryDecompress(packed.Span, json, out _)
                ? new(user, shard, CorrectionRequest.Read(json)) { After = after }
                : throw new FormatException("it is damaged");
        }
        catch (FormatException wrong)
        {
            throw new CommandFailedException($"the leader cannot read the correction: {wrong.Message}");
        }
    }

    /// <summary>
    /// One order for each line to apply, so that each has its own entry, and can be taken back alone. All of them may
    /// be in flight at once. Each names those before it, so none runs out of turn, or behind one that has failed.
    /// </summary>
    public List<CorrectionOrder> Split()
    {
        if (Request.Mode != CorrectionMode.Apply)
            return [this];
        List<CorrectionOrder> orders = [];
        foreach (var (at, line) in Request.Lines.Index())
            orders.Add(this with
            {
                Request = Request with { Lines = [line], Lineages = [Request.Lineages.ElementAtOrDefault(at)] },
                After = orders is [.., var last] ? last.After.Add(last.Id) : [],
            });
        return orders;
    }

    /// <summary>
    /// The command for the leader. It is compressed because a line has each row twice, and so could not take back a
    /// command whose rows have half of <c>raft.max-command-size</c>.
    /// </summary>
    public ReadOnlyMemory<byte> Write()
    {
        var json = Request.Write().Span;
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(json.Length)];
        BrotliEncoder.TryCompress(json, packed, out var length, quality: 2, window: 22);
        var body = new CompactWriter().Text(User).Number(Shard).Number(json.Length).Blob(packed.AsSpan(0, length));

        // A leader of version 0.8.0 refuses these further bytes, and so gets one line at a time.
        if (!After.IsEmpty)
            body.List(After, (to, id) => to.Fixed((long)(id.Hash >> 64)).Fixed((long)id.Hash).Number(id.Lineage));
        return TableMessages.Request(TableRequestKind.Correct, body.Written.Span);
    }
}
