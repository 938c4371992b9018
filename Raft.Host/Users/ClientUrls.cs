using Raft.Actors.Protocol;

namespace Raft.Host.Users;

/// <summary>Where clients reach a member, as it has told the others through the log.</summary>
/// <param name="Node">The name of the member.</param>
/// <param name="Incarnation">That of its disk. A node that is added with the same name later has another one.</param>
/// <param name="Url">The address.</param>
internal sealed record ClientUrl(string Node, long Incarnation, string Url);

/// <summary>The addresses of all members for clients. It publishes that of this node, and finds the others.</summary>
/// <param name="users">Has the published addresses, and changes them.</param>
/// <param name="own">The address of this node.</param>
/// <param name="configured">Returns the addresses in the settings, by name. That of this node may be empty.</param>
internal sealed class ClientUrls(
    UserAdministration users, string own, Func<IReadOnlyDictionary<string, string>> configured)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1), RequestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether this node was added later, so that the settings of the others do not have it.</summary>
    public bool HasJoined { get; init; }

    /// <summary>The address of this node.</summary>
    public string Own => own;

    /// <summary>The address that a member has published, or null.</summary>
    public string? Published(Member member) => users.View.List.ClientUrls.FirstOrDefault(
        one => one.Node == member.Node.Value && one.Incarnation == member.Incarnation)?.Url;

    /// <summary>The address of a member in the settings, or null.</summary>
    public string? Configured(Member member) =>
        configured().GetValueOrDefault(member.Node.Value) is { Length: > 0 } url ? url : null;

    /// <summary>
    /// Whether this node should publish its address now. It never raises the feature level by itself, because that
    /// prevents a downgrade. First members whose settings have all addresses need no entry.
    /// </summary>
    public bool IsDue(NodeStatus now) =>
        now.Configuration.Level >= UserCommand.HighestLevel && users.View.IsComplete
        && now.Configuration.Members.TryGetValue(now.Node, out var self) && Published(self) != own
        && (HasJoined || users.View.List.ClientUrls.Count > 0
            || now.Configuration.Members.Values.Any(member => Configured(member) is null));

    /// <summary>Publishes the address of this node, if it is a member and the cluster accepts the command.</summary>
    public async Task Publish(NodeStatus now, TimeSpan timeout, CancellationToken cancel)
    {
        if (!now.Configuration.Members.TryGetValue(now.Node, out var self))
            return;
        var url = new ClientUrl(now.Node.Value, self.Incarnation, own);
        await users.Execute(
            new UserCommand.Publish(url, [.. now.Configuration.Members.Keys.Select(node => node.Value)]), timeout,
            cancel);
    }

    /// <summary>Keeps the published address up to date until the node stops.</summary>
    /// <param name="status">Returns the node's status, or null.</param>
    /// <param name="stop">Ends it.</param>
    public async Task Keep(Func<CancellationToken, Task<NodeStatus?>> status, CancellationToken stop)
    {
        try
        {
            for (; ; await Task.Delay(Interval, stop))
            {
                // A node that is behind would not see its last entry, and would publish again and again.
                if (await status(stop) is { Leader: not null, Divergence: null } now && now.ApplyLag() == 0
                    && IsDue(now))
                    await Publish(now, RequestTimeout, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The node stops.
        }
    }
}
