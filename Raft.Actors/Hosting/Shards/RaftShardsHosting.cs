using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Machines;

namespace Raft.Actors.Hosting;

/// <summary>
/// Shards in Akka.Hosting: <c>akka.WithRaftShards&lt;Bank&gt;("bank", 8, section, request =&gt;
/// ((IHasAccount)request).Account)</c>.
/// </summary>
public static class RaftShardsHosting
{
    /// <summary>
    /// Adds this process's nodes of several groups that share the keys. Each is like one of <c>WithRaftGroup</c>, but
    /// <c>idlePause</c> is 2 s by default. <c>IRequiredActor&lt;TMachine&gt;</c> is <see cref="RaftShards.Router"/>.
    /// The health checks <c>raft-NAME-live</c> and <c>raft-NAME-ready</c> each cover all shards.
    /// </summary>
    /// <typeparam name="TMachine">The state machine. Its constructor can have services as parameters.</typeparam>
    /// <param name="akka">The configuration of the actor system.</param>
    /// <param name="name">The common name: <c>bank</c> gives <c>bank-1</c>, <c>bank-2</c> and so on.</param>
    /// <param name="count">The number of groups, at least 1. With another one later, the host does not start.</param>
    /// <param name="settings">The section with the settings of each node.</param>
    /// <param name="keyOf">
    /// Returns the key of a command or a query, which only its shard then serves. For a request that any shard may get,
    /// it returns "" or throws. It is also called with made-up requests: if their keys change, the host does not start.
    /// </param>
    /// <param name="configure">Changes the options afterwards, or null.</param>
    /// <exception cref="RaftConfigException">The section is missing, or has an unknown key.</exception>
    public static AkkaConfigurationBuilder WithRaftShards<TMachine>(
        this AkkaConfigurationBuilder akka, string name, int count, IConfigurationSection settings,
        Func<object, string> keyOf, Action<RaftGroupOptions>? configure = null)
        where TMachine : class, IStateMachine
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        ArgumentNullException.ThrowIfNull(keyOf);
        var options = new RaftGroupOptions();
        SettingsSection.Read(settings, options);
        configure?.Invoke(options);
        var keys = KeyFunction.Of(keyOf, typeof(TMachine), count);
        var nodes = ShardPlace.All(name, count).Select(
            shard => new HostedGroup(shard.Group, options, RaftAkkaHosting.ServicesOf, MachineServices.Create<TMachine>)
            {
                Shard = shard,
                Keys = keys,
            }).ToList();
        RaftShards? shards = null;
        return HostedNodes.Add(akka, name, nodes[0], system => Start(system).ToRoute())
            .WithActors((system, registry) => registry.TryRegister<TMachine>(Start(system).Router))
            .AddStartup((_, _) => WhenRecovered(nodes))
            .WithChecks(name, probe => NodeChecks.Of(probe, shards?.Groups));

        RaftShards Start(ActorSystem system)
        {
            lock (nodes)
            {
                nodes.ForEach(node => node.StartIn(system));
                return shards ??= new RaftShards(system, nodes, keyOf);
            }
        }
    }

    /// <summary>Waits until the shards have started, and returns them.</summary>
    /// <typeparam name="TMachine">The state machine of the shards.</typeparam>
    /// <param name="router">The actor that <c>WithRaftShards</c> has registered.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task<RaftShards> GetRaftShards<TMachine>(
        this IRequiredActor<TMachine> router, CancellationToken cancel = default) =>
        RaftShards.Of(await router.GetAsync(cancel).ConfigureAwait(false));

    /// <summary>
    /// Waits until the shards have read their disk. A damaged one only degrades its host, so that the others serve and
    /// it can be restored. Wrong settings or an unreadable database stop all of them, and then the start fails.
    /// So does a release that changes the past of one shard, whose rollout would otherwise stop all its replicas.
    /// </summary>
    private static async Task WhenRecovered(List<HostedGroup> nodes)
    {
        var starts = nodes.ConvertAll(node => node.WhenRecovered());
        Task all = Task.WhenAll(starts);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var refused = starts.Find(
            start => start.Exception?.InnerException is { InnerException: Driver.ReplayRefusedException });
        if (refused is not null)
        {
            await (nodes[0].Group!.Placed?.TellRefusal() ?? Task.CompletedTask).ConfigureAwait(false);
            await refused.ConfigureAwait(false);
        }

        if (nodes.TrueForAll(node => node.Group!.Stopped.IsCompleted))
            await all.ConfigureAwait(false);
    }
}
