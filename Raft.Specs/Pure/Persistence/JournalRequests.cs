using Raft.Actors.Machines;
using Raft.Persistence.Machine;
using static Raft.Persistence.Machine.JournalOperation;

namespace Raft.Specs.Pure.Persistence;

/// <summary>Commands and queries for a journal.</summary>
internal static class JournalRequests
{
    public static ReadOnlyMemory<byte> Command(params JournalOperation[] operations) => JournalCommand.Of(
        operations.Any(one => one is Forget) ? CommandKind.Forgets
        : operations.Any(one => one.MayGrow) ? CommandKind.Writes
        : CommandKind.Deletes,
        [.. operations.Select(one => one.ToBytes())]);

    /// <summary>Asks as the node does.</summary>
    public static JournalPage Ask(this IStateMachine machine, JournalQuery query) =>
        JournalPage.Read(machine.QueryInBackground(query.ToBytes())?.Invoke() ?? machine.Query(query.ToBytes()));

    /// <summary>Mostly valid operations, with stale writers, rejected events and abandoned uploads.</summary>
    public static ReadOnlyMemory<byte> Command(Random random, JournalModel known)
    {
        return random.Next(25) == 0
            ? Command(Guarded(new Forget(JournalModel.Names[random.Next(3)])))
            : Command([.. Enumerable.Range(0, random.Next(1, 4)).SelectMany(_ => Guarded(Operation(random, known)))]);

        JournalOperation[] Guarded(JournalOperation operation) => random.Next(8) switch
        {
            0 => [new Guard(random.NextInt64(known.Position + 1)), operation],
            1 or 2 => [new Guard(Math.Max(0, known.Position - random.Next(3))), operation],
            _ => [operation],
        };
    }

    public static JournalQuery Query(Random random) => new(
        JournalRead.EventsOfId + (byte)random.Next(4), JournalModel.Names[random.Next(3)],
        new Interval(random.Next(60), random.Next(2) == 0 ? long.MaxValue : random.Next(200)));

    private static JournalOperation Operation(Random random, JournalModel known)
    {
        var id = JournalModel.Names[random.Next(3)];
        var (highest, upload) = (known.Highest[id.Length], known.Uploads.Keys.LastOrDefault(1));
        return random.Next(24) switch
        {
            0 or 1 => new DeleteEvents(id, random.Next(4) == 0 ? long.MaxValue : Near()),
            2 => new Purge(),
            3 or 4 => new SaveSnapshot(id, Near(), random.Next(4), 0, Bytes(random)),
            5 => new SaveSnapshot(id, Near(), random.Next(4), upload, default),
            6 or 7 => new DeleteSnapshots(
                id, new(random.Next(3) == 0 ? Near() : 0, Near()), new(random.Next(2), random.Next(2, 4))),
            8 => new AddPart(0, random.Next(3), Events(random, id, highest).ToBytes()),
            9 => new AddPart(upload, 0, Bytes(random)),
            10 => new RunUpload(upload),
            11 => Events(random, id, Near()),
            12 when random.Next(3) == 0 => new DropUpload(upload),
            _ => Events(random, id, highest),
        };

        long Near() => Math.Max(0, highest + random.Next(-6, 3));
    }

    private static Append Events(Random random, ReadOnlyMemory<byte> id, long after)
    {
        var count = random.Next(1, 5);
        var stored = Enumerable.Range(1, count).Where(_ => random.Next(8) > 0).Select(i => JournalEvent.Of(
            id, after + i, [.. JournalModel.Names.Where(_ => random.Next(3) == 0)], Bytes(random)));
        return new Append(id, after, after + count, [.. stored]);
    }

    private static byte[] Bytes(Random random)
    {
        var bytes = new byte[random.Next(random.Next(20) == 0 ? 300 : 12)];
        random.NextBytes(bytes);
        return bytes;
    }
}
