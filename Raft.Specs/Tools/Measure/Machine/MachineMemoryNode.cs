using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Configuration;

namespace Raft.Specs.Tools.Measure;

/// <summary>A process of <see cref="MachineMemoryRun"/>. It carries out each line of its input.</summary>
internal sealed class MachineMemoryNode(RaftGroup group, int items, int itemBytes)
{
    /// <summary>The verb that starts it.</summary>
    public const string Verb = "machine-memory-node";

    public const string Done = "done: ", OldRelease = "old", NewRelease = "new";

    private const int Callers = 16, StateBytesPerCommand = 64 << 10, CommandBytes = 4 << 10;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly IRaftClient<TextArchive> _client = group.Client.For<TextArchive>(Limit);

    public static async Task<int> Run(string file, string release)
    {
        // A node survives some failed allocations by trying again, but then the limit has not held.
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
        {
            if (thrown.Exception is OutOfMemoryException)
                Environment.FailFast("The heap limit is exceeded");
        };
        var config = ConfigSource.Load([file], []).Config.WithFallback(RaftSettings.DefaultConfig());
        var itemBytes = config.GetInt("item-bytes");
        var group = RaftGroups.Get(ActorSystem.Create("archive", config)).Start(
            "texts", () => release == OldRelease ? new TextArchive(itemBytes) : new TextArchive.InCapitals(itemBytes));
        var node = new MachineMemoryNode(group, config.GetInt("items"), itemBytes);
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } order)
            Console.WriteLine(Done + await node.Obey(order));
        Environment.Exit(0);
        return 0;
    }

    private async Task<string> Obey(string order)
    {
        switch (order.Split(' '))
        {
            case ["begin"]: await _client.Send(new TextArchive.Write(0, 1, "a")); break;
            case ["write", [var letter]]: await WriteAll(letter); break;
            case ["expect", [var letter]]: await Expect(letter); break;
            case ["snapshot"]: Assert.IsType<CommandAnswer.Committed>(await group.Client.TakeSnapshot(Limit)); break;
            case ["activate"]: await _client.Activate(2); break;
            case ["heap"]: return MeasureVerb.MiB(GC.GetTotalMemory(forceFullCollection: true));
            default: throw new ArgumentException($"Unknown order: {order}", nameof(order));
        }

        return "";
    }

    private Task WriteAll(char letter)
    {
        var letters = new string(letter, CommandBytes);
        return Parallel.ForEachAsync(
            Enumerable.Range(0, items).Chunk(StateBytesPerCommand / itemBytes),
            new ParallelOptions { MaxDegreeOfParallelism = Callers },
            async (keys, cancel) => await _client.Send(new TextArchive.Write(keys[0], keys.Length, letters), cancel));
    }

    /// <summary>Waits until this node itself has applied the log, and checks that every item has a letter.</summary>
    private async Task Expect(char letter)
    {
        var found = await group.Local.For<TextArchive>(Limit).TryRead(
            new TextArchive.CountOf(letter), ReadConsistency.Stale,
            Assert.IsType<ReadAnswer.Value>(await group.Client.Barrier(Limit)).AppliedIndex);
        Assert.True(found.Value == items, $"Expected {items} items with '{letter}': {found}");
    }
}
