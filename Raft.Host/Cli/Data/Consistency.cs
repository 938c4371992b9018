using System.CommandLine;

namespace Raft.Host.Cli;

/// <summary>The options for the consistency of a read. The API checks their values.</summary>
internal sealed class Consistency
{
    private readonly Option<string?> _consistency = new("--consistency")
    {
        Description = "linearizable (default), lease (no round trip; needs raft.lease-reads), "
            + "or stale (the state of that node)",
        HelpName = "linearizable|lease|stale",
    };

    private readonly Option<string?> _maxStaleness = new("--max-staleness")
    {
        Description = "With stale: the data may be at most this old",
        HelpName = "TIME",
    };

    public void AddTo(ClientVerb verb)
    {
        _consistency.CompletionSources.Add("linearizable", "lease", "stale");
        verb.Add(_consistency);
        verb.Add(_maxStaleness);
    }

    /// <summary>Whether one node may answer from its own state.</summary>
    public bool IsStale(ParseResult line) => line.GetValue(_consistency) == "stale";

    /// <summary>The query string of these options.</summary>
    public string Query(ParseResult line)
    {
        var parts = new List<string>();
        if (line.GetValue(_consistency) is { } consistency)
            parts.Add("consistency=" + Uri.EscapeDataString(consistency));
        if (line.GetValue(_maxStaleness) is { } most)
            parts.Add("maxStaleness=" + Uri.EscapeDataString(most));
        return parts.Count == 0 ? "" : "?" + string.Join('&', parts);
    }
}
