using System.Diagnostics;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// Splits a cluster of five processes 2 / 3 and 1 / 4 by turns. In two of four rounds the group with the lease has its
/// own processes, and one of them is killed. In the other rounds the members are its nodes, so it is split too.
/// </summary>
internal sealed class SplitRun(int rounds, int seed, Action<string> say)
{
    /// <summary>Runs all rounds.</summary>
    /// <exception cref="SplitException">In one of them not exactly one side continued.</exception>
    public async Task Run(CancellationToken stop)
    {
        var random = new Random(seed);
        await using var leases = new LeaseGroup();
        for (var round = 1; round <= rounds; round++)
        {
            // If the source of a connection is unknown, only a single member can be isolated.
            var size = round % 2 == 1 && Network.KnowsPairs ? 2 : 1;
            var members = Enumerable.Range(1, SplitRound.Size).ToArray();
            random.Shuffle(members);
            int[] smaller = [.. members.Take(size).Order()], larger = [.. members.Skip(size).Order()];

            var isApart = round % 4 is 1 or 2;
            await using var cluster = new SplitRound(isApart ? leases : null, $"ring-{round}");
            await cluster.Form(stop);
            if (isApart)
                await leases.Kill(round);
            var clock = Stopwatch.StartNew();
            var went = await cluster.Split(smaller, stop);
            leases.RestartEnded();
            say($"round {round}: {string.Join(' ', smaller)} | {string.Join(' ', larger)}, "
                + $"the lease {(isApart ? "in other processes" : "on the members")}: "
                + $"{string.Join(' ', went)} continued, after {clock.Elapsed.TotalSeconds:F0} s");
        }
    }
}
