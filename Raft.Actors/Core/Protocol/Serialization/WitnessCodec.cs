namespace Raft.Actors.Protocol.Serialization;

/// <summary>The format of a <see cref="ReplayWitness"/>, which is a part of the high-water mark.</summary>
internal static class WitnessCodec
{
    public static void Write(WireWriter to, int field, ReplayWitness? witness)
    {
        if (witness is null)
            return;
        var start = to.Open(field);
        to.Number(1, witness.Generation);
        to.Number(2, witness.RestoredAt);
        to.Number(3, witness.Index);
        to.Number(4, witness.Term);
        to.Number(5, (long)witness.Chain);
        if (witness.Sample is { } sample)
        {
            to.Number(6, sample.Index);
            to.Number(7, sample.Kind);
            to.Number(8, (long)sample.Hash);
        }

        if (witness.Difference is { } difference)
        {
            to.Number(9, difference.First);
            to.Number(10, difference.Last);
            to.Number(11, difference.IsInState ? 1 : 0);
        }

        to.Number(12, witness.IsDisputed ? 1 : 0);
        to.Close(start);
    }

    public static ReplayWitness Read(WireReader from)
    {
        Span<long> field = stackalloc long[13];
        while (from.Next())
        {
            if (from.Field < field.Length)
                field[from.Field] = from.Field is 1 or 7 ? from.SmallNumber() : from.Number();
            else
                from.Skip();
        }

        return new ReplayWitness((int)field[1], field[2], field[3], field[4], (ulong)field[5])
        {
            Sample = field[7] == 0 ? null : new(field[6], (int)field[7], (ulong)field[8]),
            Difference = field[9] == 0 ? null : new(field[9], field[10], field[11] != 0),
            IsDisputed = field[12] != 0,
        };
    }
}
