using System.Diagnostics;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure large-journal</c>: three nodes with a limited heap get small events with a tag. Then a follower
/// misses some, starts again, and at once recovers the actor that wrote them.
/// </summary>
internal sealed record LargeJournal(long Bytes, long HeapBytes)
{
    private const int MissedBytes = 12_000_000, MostReceivedBytes = 25_000_000;
    private const int Missed = MissedBytes / JournalProcess.EventBytes, Last = 3000;

    public async Task<bool> Run(Action<string> say)
    {
        await using var nodes = new JournalProcesses(HeapBytes);
        var away = await nodes.Follower();
        var (writer, events, clock) = ((away + 1) % 3, 0.0, Stopwatch.StartNew());
        var (first, status) = (await nodes.Status(away), await nodes.Status(away));
        for (; status.StateBytes < Bytes; status = await nodes.Status(away))
            events += (await nodes.Ask(writer, "write 200 2 20 tags"))[0];
        say($"{events:N0} events of {JournalProcess.EventBytes} bytes in {clock.Elapsed.TotalSeconds:F0} s, with "
            + $"{status.Term - first.Term} elections: a journal of {status.StateBytes >> 20} MiB, in a data folder of "
            + $"{Folders.BytesIn(nodes.FolderOf(away)) >> 20} MiB");
        say($"heaps of {HeapBytes >> 20} MiB; a process had up to {nodes.All.Max(one => one.Memory.Peak) >> 20} MiB");

        await CatchUp(nodes, away, writer);
        await nodes.All[away].Kill();
        await nodes.Ask(writer, $"store missed {Missed - Last}");
        await nodes.Ask(writer, $"store last {Last}");
        var end = (await nodes.Status(writer)).Applied;
        clock.Restart();
        nodes.Restart(away);
        var behind = end - (await nodes.Status(away)).Applied;
        say($"a follower started in {clock.Elapsed.TotalSeconds:F1} s, "
            + $"with {nodes.All[away].Cpu.TotalSeconds:F1} s of CPU");
        var recovery = await nodes.Ask(away, "recover last");
        say($"{behind:N0} entries behind, it recovered the last {recovery[0]} events in {recovery[1]:F0} ms");
        await CatchUp(nodes, away, writer);
        var received = (await nodes.Ask(away, "received"))[0];
        say($"it had missed {MissedBytes / 1e6:F0} MB of events, and received {received / 1e6:F1} MB");
        return recovery[0] == Last && received is > MissedBytes and < MostReceivedBytes
            && (await nodes.Ask(away, "recover missed"))[0] == Missed - Last;
    }

    private static async Task CatchUp(JournalProcesses nodes, int node, int other)
    {
        var end = (await nodes.Status(other)).Applied;
        await Wait.Until("the follower has caught up", async () => (await nodes.Status(node)).Applied >= end);
    }
}
