using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.Persistence;

/// <summary>The replicated journal in Akka.Hosting.</summary>
public static class RaftPersistenceHosting
{
    /// <summary>
    /// Stores the events and snapshots of all persistent actors in a Raft group. Call it after <c>WithRemoting</c> and
    /// <c>WithClustering</c>. In an Akka.Cluster the members with the role <c>raft</c> have the group's nodes, and the
    /// others are clients without a disk.
    /// </summary>
    /// <remarks>
    /// The host does not start if a setting is not valid, or if the node cannot read its disk. There are two health
    /// checks, <c>raft-journal-live</c> with the tag "live" and <c>raft-journal-ready</c> with the tag "ready".
    /// </remarks>
    /// <param name="akka">The configuration of the actor system.</param>
    /// <param name="settings">
    /// The keys of <c>WithRaftGroup</c>. With only <c>dataFolder</c> the journal begins as a group of one.
    /// </param>
    /// <param name="journal">Adds event adapters, or null.</param>
    /// <param name="options">For a second journal, or one that is not the default; otherwise null.</param>
    /// <exception cref="RaftConfigException">The section has an unknown key.</exception>
    public static AkkaConfigurationBuilder WithRaftPersistence(
        this AkkaConfigurationBuilder akka, IConfigurationSection settings,
        Action<AkkaPersistenceJournalBuilder>? journal = null, RaftJournalOptions? options = null)
    {
        options ??= new RaftJournalOptions();
        var (node, id) = (new RaftGroupOptions { Section = (settings.Path, "") }, options.PluginId);
        if (settings.GetChildren().Any())       // a client needs no settings
            SettingsSection.Read(settings, node);
        HostedJournals.Add(akka, id, node);
        var snapshots = new RaftSnapshotOptions(options.IsDefaultPlugin, options.Identifier)
        {
            Serializer = options.Serializer,
        };
        var queries = RaftJournalOptions.Beside(options.Identifier, RaftReadJournal.Identifier);
        akka.WithJournalAndSnapshot(options, snapshots, journal, null)
            .AddHocon(queries.MoveTo(options.QueryPluginId), HoconAddMode.Append);
        return HostedNodes.Configure(akka, node, isFirst: false)
            // The actors that are added later start when the node has read its disk, which can outlast their timeouts.
            .WithActors((system, _) => Start(system, id, options.Group))
            .WithHealthCheck($"raft-{options.Group}-live", (system, _, _) => Live(system, id), tags: ["live"])
            .WithHealthCheck(
                $"raft-{options.Group}-ready", (system, _, cancel) => Ready(system, id, cancel), tags: ["ready"]);
    }

    private static Task Start(ActorSystem system, string id, string group)
    {
        if (RaftPersistence.Get(system, id).Node is { } node)
            return node.WhenRecovered();
        RaftGroups.Get(system).ClientChecks[group] = () => Ready(system, id, default);
        return Task.CompletedTask;
    }

    private static Task<HealthCheckResult> Live(ActorSystem system, string id) =>
        Task.FromResult(NodeChecks.ResultOf(HealthProbe.Live, FactsOf(RaftPersistence.Get(system, id))));

    private static async Task<HealthCheckResult> Ready(ActorSystem system, string id, CancellationToken cancel)
    {
        var journal = RaftPersistence.Get(system, id);
        var own = FactsOf(journal);
        if (HostHealth.WhyNotReady(own.Node, own.Problems) is null
            && await journal.TryRead(cancel).ConfigureAwait(false) is var (code, text))
            own = own with { Problems = [new(new(code, own.Node, text), "", null), .. own.Problems] };
        return NodeChecks.ResultOf(HealthProbe.Ready, own);
    }

    private static HealthFacts FactsOf(RaftPersistence journal) =>
        journal.Node?.Latest?.Facts(asShard: false) ?? new(new("client"), []);
}

/// <summary>
/// Names a replicated journal, for <c>WithRaftPersistence</c> and for the options of Cluster.Sharding.
/// </summary>
/// <param name="isDefault">Whether actors without a <c>JournalPluginId</c> use it.</param>
/// <param name="identifier">
/// The last part of the ids of its plug-ins. Any value other than "raft" is also the name of the journal's group.
/// </param>
public sealed class RaftJournalOptions(bool isDefault = true, string identifier = "raft") : JournalOptions(isDefault)
{
    /// <inheritdoc/>
    public override string Identifier { get; set; } = identifier;

    /// <summary>The id of this journal's <see cref="RaftReadJournal"/>.</summary>
    public string QueryPluginId => $"akka.persistence.query.journal.{Identifier}";

    internal string Group => Identifier == "raft" ? JournalNode.DefaultGroup : Identifier;

    /// <inheritdoc/>
    protected override Config InternalDefaultConfig => With("group", Group, RaftPersistence.JournalId);

    /// <summary>The defaults of a plug-in that uses the journal with an identifier.</summary>
    internal static Config Beside(string identifier, string plugin) =>
        With("write-plugin", $"akka.persistence.journal.{identifier}", plugin);

    private static Config With(string key, string value, string plugin) => ConfigurationFactory
        .ParseString($"{RaftPersistence.Hocon}\n{plugin}.{key} = {HoconText.Quote(value)}").GetConfig(plugin);
}

/// <summary>Names the snapshot store of a replicated journal, for the options of Cluster.Sharding.</summary>
/// <param name="isDefault">Whether actors without a <c>SnapshotPluginId</c> use it.</param>
/// <param name="identifier">The identifier of the <see cref="RaftJournalOptions"/>.</param>
public sealed class RaftSnapshotOptions(bool isDefault = true, string identifier = "raft") : SnapshotOptions(isDefault)
{
    /// <inheritdoc/>
    public override string Identifier { get; set; } = identifier;

    /// <inheritdoc/>
    protected override Config InternalDefaultConfig =>
        RaftJournalOptions.Beside(Identifier, RaftPersistence.SnapshotStoreId);
}

/// <summary>Brings the options of a host to its journals, whichever actor starts one first.</summary>
internal sealed class HostedJournals : Setup
{
    private readonly Dictionary<string, RaftGroupOptions> _options = new(StringComparer.Ordinal);

    public static void Add(AkkaConfigurationBuilder akka, string plugin, RaftGroupOptions options)
    {
        if (akka.Setups.OfType<HostedJournals>().FirstOrDefault() is not { } all)
            akka.AddSetup(all = new HostedJournals());
        if (!all._options.TryAdd(plugin, options))
            throw new RaftConfigException(plugin, "…", "it is added twice. Give a second journal another identifier");
    }

    public static RaftGroupOptions? OptionsOf(ActorSystem system, string plugin) =>
        system.Settings.Setup.Get<HostedJournals>() is { HasValue: true } all
            ? all.Value._options.GetValueOrDefault(plugin)
            : null;
}
