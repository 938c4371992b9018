using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// Shows that this node can sign a user in, and can read the logins of the other nodes. It checks after each change of
/// the keys, and once a minute. Otherwise the node has the problem <c>keys-unusable</c>.
/// </summary>
internal sealed class KeyCheck(KeyRings rings, KeyRepository keys, IKeyManager manager) : BackgroundService
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(0.25);

    // The leader has 2 s for the first key, and for the one after a revocation.
    private const int GraceTicks = 8, IntervalTicks = 240;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var (seen, ticks, found) = (-1, 0L, default(Symptom));
        while (!stoppingToken.IsCancellationRequested)
        {
            await Task.Delay(Tick, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var count = keys.Seen.Count;
            // A group that has never served reports that itself.
            if (keys.Group is not { } group || (count == 0 && !group.Link.Serving.IsReady))
                continue;
            (ticks, seen) = (count == seen ? ticks + 1 : 0, count);
            if (ticks % IntervalTicks == GraceTicks || (ticks == 0 && found is not null))
                found = Check(group.Settings.Node);
            group.Link.Health.Report(this, found is null ? [] : [found]);
        }
    }

    private Symptom? Check(NodeId node)
    {
        try
        {
            // A node that cannot decrypt the active key or the next one goes on with another, but its peers do not.
            var valid = manager.GetAllKeys().Where(key => !key.IsRevoked).ToList();
            var (newest, now) = (valid.MaxBy(key => key.CreationDate), DateTimeOffset.UtcNow);
            _ = valid.Where(key => key.ActivationDate <= now).MaxBy(key => key.ActivationDate)?.CreateEncryptor();
            _ = newest?.CreateEncryptor();
            return rings.CanProtect() ? null : new(
                ProblemCode.KeysUnusable, node, $"The node cannot sign anyone in, because {Cause(newest)}.");
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            return new(ProblemCode.KeysUnusable, node, "The node cannot decrypt a current Data Protection key.")
            {
                Detail = unreadable.Message,
                Advice = "Give it the certificate that has encrypted that key. While you renew the certificate, all "
                    + "nodes need the old and the new one in UnprotectKeysWithAnyCertificate.",
            };
        }
    }

    private string Cause(IKey? newest) => (newest, keys.RevokedUntil) switch
    {
        (not null, _) => "ASP.NET Core accepts none of its Data Protection keys",
        (_, { } until) => $"all Data Protection keys are revoked, as is any created before {Numbering.TextOf(until)}",
        _ => keys.Seen.IsEmpty ? "it has no Data Protection key" : "all Data Protection keys are revoked",
    };
}
