using System.Diagnostics;
using Raft.Actors.Protocol;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure query-burst</c>: three nodes with 512 MiB of memory each get ten times more queries than they can
/// answer. That must cause no election, and commands must still get through.
/// </summary>
internal static class QueryBurst
{
    private const int Overload = 10;

    public static async Task<bool> Run(int seconds, Action<string> say)
    {
        await using var nodes = new TableProcesses(3, 512L << 20);
        await nodes.Bootstrap();
        await nodes.AtLeader<bool>("stock");
        await Capacity();                       // for the JIT compiler
        var capacity = await Capacity();
        var term = (await nodes.Facts()).Max(node => node.Term);
        say($"the cluster answers {capacity:F0} queries a second, each over {Reservations.ScannedRows:N0} rows");

        var rate = (int)Math.Ceiling(Overload * capacity / nodes.Running.Count);
        var writing = nodes.At<TimedCalls>(isLeader: false, $"put?callers=1&seconds={seconds}&least=0&among=1000");
        var all = await Task.WhenAll(
            nodes.Running.Keys.Select(node => nodes.Get<Outcomes>(node, $"flood?rate={rate}&seconds={seconds}")));
        var (commands, elections) = (await writing, (await nodes.Facts()).Max(node => node.Term) - term);

        say($"{rate * all.Length} queries a second for {seconds} s: {all.Sum(one => one.Answered):N0} answered, "
            + $"{all.Sum(one => one.Busy):N0} busy, {all.Sum(one => one.Others):N0} unavailable");
        say($"commands meanwhile: {commands.Done} committed, {commands.Failed} failed, p99 {commands.P99Ms:F0} ms");
        say($"elections: {elections}");
        return elections == 0 && commands is { Done: > 0, Failed: 0 };

        async Task<double> Capacity() => (await Task.WhenAll(nodes.Running.Keys.Select(
            node => nodes.Get<TimedCalls>(node, "scan?callers=4&seconds=5")))).Sum(one => one.PerSecond);
    }

    /// <summary>Begins reads at a fixed rate, however many are still open.</summary>
    public static async Task<Outcomes> Flood(int rate, int seconds, Func<Task<ClientAnswer>> read)
    {
        var (reads, clock) = (new List<Task<ClientAnswer>>(), Stopwatch.StartNew());
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (reads.Count < rate * seconds && await timer.WaitForNextTickAsync())
        {
            while (reads.Count < rate * Math.Min(seconds, clock.Elapsed.TotalSeconds))
                reads.Add(read());
        }

        var answers = await Task.WhenAll(reads);
        var (answered, busy) = (answers.OfType<ReadAnswer.Value>().Count(), answers.OfType<ReadAnswer.Busy>().Count());
        return new(answered, busy, answers.Length - answered - busy);
    }

    public sealed record Outcomes(int Answered, int Busy, int Others);
}
