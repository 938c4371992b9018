using System.Globalization;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary>Reads the shards that an operator has chosen.</summary>
internal static class ShardNumbers
{
    /// <summary>The positions in the value of <c>--shards</c>, or all without that option.</summary>
    public static HashSet<int> Of(string? option, int count) => Parse(option ?? $"1-{count}", count)
        ?? throw new UsageException($"--shards {option}: must be numbers from 1 to {count}, such as 1-4,7");

    /// <summary>The positions, from 0, of a list of shards such as <c>1-4,7</c>; null if it is no such list.</summary>
    public static HashSet<int>? Parse(string? text, int count)
    {
        HashSet<int> chosen = [];
        foreach (var ends in (text ?? "").Split(',').Select(range => range.Split('-').Select(NumberIn).ToList()))
        {
            if (ends is not ([_] or [_, _]) || ends[0] < 1 || ends[0] > ends[^1] || ends[^1] > count)
                return null;
            chosen.UnionWith(Enumerable.Range(ends[0] - 1, ends[^1] - ends[0] + 1));
        }

        return chosen;

        static int NumberIn(string text) =>
            int.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }
}
