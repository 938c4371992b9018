using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>This process's node of a group, in an actor system that belongs to a .NET host.</summary>
/// <param name="name">The group's name.</param>
/// <param name="options">The options of the node.</param>
/// <param name="services">Returns the services of the host, or null for the node of a journal.</param>
/// <param name="machine">Creates the state machine.</param>
/// <param name="journal">See <see cref="NodeRecipe.Journal"/>.</param>
internal sealed class HostedGroup(
    string name, RaftGroupOptions options, Func<ActorSystem, IServiceProvider> services,
    Func<IServiceProvider, ActorSystem, IStateMachine> machine, Func<RaftGroup, IJournalContents>? journal = null)
{
    // The shards of a set have the same options, and reading these takes longer than starting a node.
    private static readonly ConditionalWeakTable<RaftGroupOptions, Prepared> OfShards = [];

    private readonly Lock _gate = new();
    private volatile RaftGroup? _group;
    private IStateMachine? _machine;

    /// <summary>The group's name.</summary>
    public string Name => name;

    /// <summary>The options of the node.</summary>
    public RaftGroupOptions Options => options;

    /// <summary>The options of all groups of <c>AddAkka</c>, or null if the group was not added there.</summary>
    public IReadOnlyList<RaftGroupOptions>? Neighbours { get; set; }

    /// <summary>The group's place if it is a shard, or null.</summary>
    public Driver.ShardPlace? Shard { get; init; }

    /// <summary>How requests find that shard, or null.</summary>
    public Driver.ShardKeys? Keys { get; init; }

    /// <summary>For a shard whose typed machine has been created: its requests, for any client.</summary>
    public Func<RaftClient, TypedRequests>? Requests { get; private set; }

    /// <summary>The group, or null before its start.</summary>
    public RaftGroup? Group => _group;

    /// <summary>Its latest node, because the application can start a stopped group again.</summary>
    public RaftGroup? Latest => _group is { } first ? RaftGroups.Get(first.System).Latest(name) ?? first : null;

    /// <summary>Starts the node, and returns its group. Later calls return the same group.</summary>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public RaftGroup StartIn(ActorSystem system)
    {
        lock (_gate)
            return _group ??= Start(system);
    }

    /// <summary>Waits until the started node has read its disk. It fails with the reason if the node cannot.</summary>
    public async Task WhenRecovered()
    {
        var end = await Task.WhenAny(_group!.Link.Started, _group.Stopped, _group.Placed?.WhenHolding ?? _group.Stopped)
            .ConfigureAwait(false);
        if (_group.Link is not { IsDeleted: true, Shard: not null })
            await end.ConfigureAwait(false);
    }

    private RaftGroup Start(ActorSystem system)
    {
        var (settings, config) = Shard is null ? Prepare(system) : OfShards.GetValue(options, _ => Prepare(system));
        var recipe = new NodeRecipe(
            name, settings with { Keys = Keys }, () => Create(system), config, Shard, options.TransferTimeout,
            Release: () => Replace(null, system), Journal: journal);
        return RaftGroups.Get(system).Start(recipe, startsAll: true);
    }

    /// <summary>Reads and checks the settings.</summary>
    private Prepared Prepare(ActorSystem system)
    {
        // A group without a folder uses that of the system's default group, which may start later.
        if (options.DataFolder is null
            && Neighbours?.FirstOrDefault(one => one.IsDefaultOfSystem)?.DataFolder is { } shared)
            Storage.DurableFile.MakeFolder(shared);
        var groups = RaftGroups.Get(system);
        groups.HostedDefaults ??= (Neighbours ?? [options]).FirstOrDefault(one => one.IsDefaultOfSystem)?.ToConfig();
        CheckKeys(system);
        var (settings, config) = HostedSettings.Of(
            name, options, system,
            options.HasMembers || options.Section is not null ? system.Settings.Config : groups.Config);
        if (Shard is not null && !options.ToConfig().HasPath("raft.idle-pause")
            && settings.Consensus.IdlePause == TimeSpan.Zero)
            settings = settings with { Consensus = settings.Consensus with { IdlePause = TimeSpan.FromSeconds(2) } };
        settings = settings with { BackupTarget = HostedBackupTarget.Of(services(system), system) };
        if (services(system)?.GetService<IHostEnvironment>()?.IsDevelopment() == true)
            settings = settings with { IsDevelopment = true };
        RemotingAdvice.Give(system);
        CheckPort(system);
        return new Prepared(settings, config);
    }

    private IStateMachine Create(ActorSystem system)
    {
        var created = machine(services(system), system);
        if (Shard is not null && created is IObjectMachine typed)
            Requests ??= TypedRequests.Of(typed, system);
        Replace(created, system);
        return created;
    }

    /// <summary>The host has created the machines, so it disposes of them. The node closes a durable one.</summary>
    private void Replace(IStateMachine? next, ActorSystem system)
    {
        _ = Dispose(Interlocked.Exchange(ref _machine, next is IDurableStateMachine ? null : next));

        async Task Dispose(IStateMachine? old)
        {
            try
            {
                if (old is IDisposable now)
                    now.Dispose();
                else if (old is IAsyncDisposable later)
                    await later.DisposeAsync().ConfigureAwait(false);
            }
            catch (Exception broken)
            {
                new PlainLog(system.Log).Warning(broken, "The state machine of group {0} has failed in Dispose", name);
            }
        }
    }

    /// <summary>Refuses the settings that would have no effect.</summary>
    private void CheckKeys(ActorSystem system)
    {
        if (SettingsSection.UnknownIn(options.Hocon).FirstOrDefault() is ({ } key, var problem))
            throw new RaftConfigException(key, "…", problem);
        if (options.Section is not null || services(system).GetService<IConfiguration>() is not { } all)
            return;
        var complete = (Neighbours ?? []).Select(one => one.Section?.Path).OfType<string>().ToList();
        if (SettingsSection.Dropped(all, options, complete).ToList() is [_, ..] dropped)
            throw new RaftConfigException(
                string.Join(", ", dropped), "…",
                $"group {name} would run without this, because Bind drops it. Pass the section itself: "
                + "WithRaftGroup(name, configuration.GetSection(…)). In a running cluster, first remove a clusterId, "
                + "and add a secret with secret:required = false on all nodes");
    }

    private void CheckPort(ActorSystem system)
    {
        var listens = ((ExtendedActorSystem)system).Provider.DefaultAddress;
        if (options.Node is { } node && options.Members.TryGetValue(node, out var member)
            && MemberRules.EndPoint(member) is { } address && listens.Port is { } port && port != address.Port)
            system.Log.Warning(
                "The members of group {0} have {1} at {2}, but this actor system has the address {3}. The others "
                + "cannot reach it there: use the port of WithRemoting in the members", name, node, member, listens);
    }

    private sealed record Prepared(RaftSettings Settings, Config Config);
}
