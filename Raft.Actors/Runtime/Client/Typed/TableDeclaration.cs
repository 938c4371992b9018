using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// A process sends no request to tables before their catalog has accepted its release. Its node usually sees to that,
/// but it may still be starting, or the shard may have no replica on this host.
/// </summary>
internal static class TableDeclaration
{
    /// <summary>Whether a client must call <see cref="Send"/> first.</summary>
    public static bool IsDue(RaftClient client) => client.Link?.Declared is { IsDeclared: false };

    /// <summary>Returns null if the catalog has the release, or else the outcome for the waiting command.</summary>
    public static async Task<CommandAnswer?> Send(RaftClient client, TimeSpan timeout, CancellationToken cancel)
    {
        if (client.Link?.Declared is not { } tables)
            return null;
        var answer = await client.Execute(tables.Declaration, timeout, cancel).ConfigureAwait(false);
        if (answer is CommandAnswer.Committed)
            (tables.IsDeclared, tables.Refusal) = (true, null);
        else if (answer is CommandAnswer.Failed refused)
            tables.Refusal = refused.Reason;
        return answer switch
        {
            CommandAnswer.Committed => null,
            CommandAnswer.Failed failed => new CommandAnswer.NeedsUpgrade(failed.Reason, []),
            CommandAnswer.Unknown unknown => new CommandAnswer.NotCommitted(unknown.Reason),
            CommandAnswer.NoSession lost => new CommandAnswer.NotCommitted(lost.Reason),
            _ => answer,
        };
    }
}
