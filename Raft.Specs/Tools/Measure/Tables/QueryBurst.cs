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
        var term = (await nodes.Facts()).Max(node => node.Term);

        var writing = nodes.At<TimedCalls>(isLeader: false, $"put?callers=1&seconds={seconds}&least=0&among=1000");
        var all = await Task.WhenAll(
            nodes.Running.Keys.Select(node => nodes.Get<Outcomes>(node, $"flood?seconds={seconds}")));
        var (commands, elections) = (await writing, (await nodes.Facts()).Max(node => node.Term) - term);

        say($"in {seconds} s: {all.Sum(one => one.Sent):N0} queries over {Reservations.ScannedRows:N0} rows sent, "
            + $"and {all.Sum(one => one.AnsweredMeanwhile):N0} answered");
        say($"in the end: {all.Sum(one => one.Busy):N0} busy, {all.Sum(one => one.Unavailable):N0} unavailable");
        say($"commands meanwhile: {commands.Done} committed, {commands.Failed} failed, p99 {commands.P99Ms:F0} ms");
        say($"elections: {elections}");
        return elections == 0 && commands is { Done: > 0, Failed: 0 };
    }

    /// <summary>
    /// Sends ten reads for each one that is answered, so the overload stays the same when the node gets faster.
    /// </summary>
    public static async Task<Outcomes> Flood(int seconds, Func<Task<ClientAnswer>> read)
    {
        var (reads, clock) = (new List<Task>(), Stopwatch.StartNew());
        var (answered, busy, unavailable, meanwhile) = (0, 0, 0, 0);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (clock.Elapsed.TotalSeconds < seconds && await timer.WaitForNextTickAsync())
        {
            meanwhile = Volatile.Read(ref answered);
            while (reads.Count < Overload * (meanwhile + clock.Elapsed.TotalSeconds))
                reads.Add(Count());
        }

        await Task.WhenAll(reads);
        return new(reads.Count, meanwhile, busy, unavailable);

        async Task Count()
        {
            _ = await read() switch
            {
                ReadAnswer.Value => Interlocked.Increment(ref answered),
                ReadAnswer.Busy => Interlocked.Increment(ref busy),
                _ => Interlocked.Increment(ref unavailable),
            };
        }
    }

    public sealed record Outcomes(int Sent, int AnsweredMeanwhile, int Busy, int Unavailable);
}
