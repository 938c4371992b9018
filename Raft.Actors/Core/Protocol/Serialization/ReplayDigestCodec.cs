namespace Raft.Actors.Protocol.Serialization;

/// <summary>The format of a <see cref="ReplayDigest"/>, which is a part of the high-water mark.</summary>
internal static class ReplayDigestCodec
{
    public static void Write(WireWriter to, int field, ReplayDigest? digest)
    {
        if (digest is null)
            return;
        var start = to.Open(field);
        to.Number(1, digest.Generation);
        to.Number(2, digest.RestoredAt);
        to.Number(3, digest.Index);
        to.Number(4, digest.Term);
        to.Number(5, (long)digest.Chain);
        if (digest.Sample is { } sample)
        {
            to.Number(6, sample.Index);
            to.Number(7, sample.Kind);
            to.Number(8, (long)sample.Hash);
        }

        if (digest.Difference is { } difference)
        {
            to.Number(9, difference.First);
            to.Number(10, difference.Last);
            to.Number(11, difference.IsInState ? 1 : 0);
        }

        to.Number(12, digest.IsDisputed ? 1 : 0);
        to.Text(13, digest.Difference?.Finding ?? "");
        to.Bytes(14, digest.Shapes);
        to.Close(start);
    }

    public static ReplayDigest Read(WireReader from)
    {
        Span<long> field = stackalloc long[13];
        (string? finding, byte[]? shapes) = (null, null);
        while (from.Next())
        {
            if (from.Field < field.Length)
                field[from.Field] = from.Field is 1 or 7 ? from.SmallNumber() : from.Number();
            else if (from.Field == 13)
                finding = from.Text();
            else if (from.Field == 14)
                shapes = from.Bytes().ToArray();
            else
                from.Skip();
        }

        return new ReplayDigest((int)field[1], field[2], field[3], field[4], (ulong)field[5])
        {
            Sample = field[7] == 0 ? null : new(field[6], (int)field[7], (ulong)field[8]),
            Difference = field[9] == 0 ? null : new(field[9], field[10], field[11] != 0) { Finding = finding },
            IsDisputed = field[12] != 0,
            Shapes = shapes,
        };
    }
}
