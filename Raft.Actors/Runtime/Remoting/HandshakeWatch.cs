using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Remoting;

/// <summary>
/// Shows whether a restart would work. Open connections outlast a change of the certificates, so they prove nothing.
/// After a reload, and after a refused connection, this tries a fresh handshake with each member until one succeeds.
/// All groups of the actor system share the trials.
/// </summary>
internal sealed class HandshakeWatch(PeerSockets sockets, PeerHandshake tls)
{
    private const int RetryTicks = 5, MostDue = 4096;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<Watched, bool> _nodes = [];

    // The hosts that have not accepted a handshake yet, each with its refusal or null.
    private readonly ConcurrentDictionary<Address, string?> _due = [];

    /// <summary>Reports the refusals of a node's members, until it stops.</summary>
    /// <param name="node">The node.</param>
    /// <param name="members">Returns its present members, each with its whole address.</param>
    /// <param name="report">Replaces its symptoms.</param>
    /// <param name="stopped">Completes when it has stopped.</param>
    public void Add(
        NodeId node, Func<IEnumerable<(NodeId Node, string Address)>> members, Action<Symptom[]> report, Task stopped)
    {
        var watched = new Watched(node, members, report);
        _nodes[watched] = true;
        stopped.ContinueWith(ended => _nodes.TryRemove(watched, out _), TaskScheduler.Default);
    }

    /// <summary>A handshake of Akka.Remote has failed.</summary>
    public void Failed(Address remote)
    {
        if (_due.Count < MostDue)
            _due.TryAdd(HostOf(remote), null);
    }

    /// <summary>Watches the files until the transport stops, and lets it check its connections at each tick.</summary>
    public async Task Run(Func<bool> isStopped, Action closeRevoked)
    {
        var files = tls.Files!();
        for (var ticks = 0L; !isStopped(); ticks++)
        {
            await Task.Delay(Tick).ConfigureAwait(false);
            (var before, files) = (files, tls.Files());
            closeRevoked();
            if (files != before || (!_due.IsEmpty && ticks % RetryTicks == 0))
                await TryDue(isReloaded: files != before).ConfigureAwait(false);
        }
    }

    private static Address HostOf(Address address) => new("tcp", "peer", address.Host, address.Port);

    private async Task TryDue(bool isReloaded)
    {
        var hosts = _nodes.Keys.SelectMany(node => node.Others()).Select(other => other.Host).ToHashSet();
        await Task.WhenAll(_due.Keys.Union(isReloaded ? hosts : []).Select(async host =>
        {
            if (hosts.Contains(host)
                && await HandshakeTrial.Run(sockets, tls, host) is not (IsReached: true, Refusal: null) and var trial)
                _due[host] = trial.Refusal;
            else
                _due.TryRemove(host, out _);
        }));
        foreach (var node in _nodes.Keys)
            node.Report(SymptomsOf(node));
    }

    private Symptom[] SymptomsOf(Watched node)
    {
        var refused = node.Others().Where(other => _due.GetValueOrDefault(other.Host) is not null).ToList();
        if (refused is not [var first, ..])
            return [];
        var sentence = $"A new connection to {first.Node} fails, because {_due[first.Host]}."
            + (refused.Count > 1 ? $" So does one to {string.Join(", ", refused[1..].Select(one => one.Node))}." : "");
        return
        [
            new(ProblemCode.CertificateRefused, node.Name, sentence)
            {
                Advice = "Restart no node, because open connections may still work. Correct the certificate, or put "
                    + "the old and the new CA into the authority file of every node.",
            },
        ];
    }

    private sealed record Watched(
        NodeId Name, Func<IEnumerable<(NodeId Node, string Address)>> Members, Action<Symptom[]> Report)
    {
        public IEnumerable<(NodeId Node, Address Host)> Others()
        {
            foreach (var (node, text) in Members())
            {
                if (node != Name && Address.TryParse(text, out var address) && address.Port > 0)
                    yield return (node, HostOf(address));
            }
        }
    }
}
