using System.CommandLine;
using System.Diagnostics;

namespace Raft.Host.Cli;

/// <summary>The progress of a command on a set: a line each second at most, and none for a quick command.</summary>
/// <param name="line">The command line.</param>
/// <param name="done">What has been done with a shard, such as "saved".</param>
/// <param name="count">The number of shards.</param>
internal sealed class ShardProgress(ParseResult line, string done, int count)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Stopwatch _silence = Stopwatch.StartNew();

    /// <summary>Takes the number of shards that are done. The summary follows the last one.</summary>
    public void Report(int shards)
    {
        if (shards == count || _silence.Elapsed < Interval)
            return;
        Verb.WriteError(line, $"{done} {shards} of {count} shards");
        _silence.Restart();
    }
}
