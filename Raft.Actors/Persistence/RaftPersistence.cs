using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Microsoft.Extensions.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// The replicated journal as this process sees it: through its own node, or as a client if other processes have the
/// nodes. Use this class to forget a persistence id, to start the journal without Akka.Hosting, or to reach its Raft
/// group for backups and membership changes.
/// </summary>
public sealed class RaftPersistence
{
    /// <summary>The id of the journal plug-in.</summary>
    public const string JournalId = "akka.persistence.journal.raft";

    /// <summary>The id of the snapshot plug-in.</summary>
    public const string SnapshotStoreId = "akka.persistence.snapshot-store.raft";

    private static readonly TimeSpan HealthLimit = TimeSpan.FromSeconds(3);

    private static readonly ConditionalWeakTable<ActorSystem, ConcurrentDictionary<string, Lazy<RaftPersistence>>>
        Started = [];

    private RaftPersistence(ExtendedActorSystem system, string plugin)
    {
        _ = Payloads.DefaultOf(system, plugin);     // fails the start, and not the first write
        var member = new JournalMember(system, plugin);
        var timeout = member.Plugin.Span("timeout", TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(10));
        var (pendingBytes, commandBytes) = (member.Plugin.Size("max-pending-size", 1, 1 << 30), member.CommandBytes);
        Node = member.StartNode();
        var group = new GroupCalls(
            Group?.Client.AnyMember ?? member.Connect(), timeout, commandBytes, Logging.GetLogger(system, this),
            () => Group?.Autopilot is { } autopilot ? $"Autopilot: {autopilot}" : member.Advice);
        (Journal, Tail) = (new JournalClient(group, pendingBytes), new JournalTail(group, member.LongestWait));
    }

    /// <summary>
    /// The settings of the plug-ins as text, for the <c>hocon</c> of a <c>RaftTestCluster</c>. They make this journal
    /// and its snapshot store the defaults of the actor system.
    /// </summary>
    public static string Hocon { get; } = ReadHocon();

    /// <summary>This process's node, or null if the process is a client.</summary>
    public RaftGroup? Group => Node?.Group;

    /// <summary>The client of the journal's group, for its members, its status and backups.</summary>
    public RaftClient Client => Group?.Client ?? Journal.Group.Client;

    internal HostedGroup? Node { get; }

    internal JournalClient Journal { get; }

    internal JournalTail Tail { get; }

    internal Writers Writers { get; } = new();

    /// <summary>
    /// <see cref="Hocon"/> with the settings of the library. Without Akka.Hosting, make it the fallback of the
    /// configuration with which the actor system starts.
    /// </summary>
    public static Config DefaultConfig() =>
        ConfigurationFactory.ParseString(Hocon).WithFallback(RaftSettings.DefaultConfig());

    /// <summary>
    /// Returns a journal, and starts it if it does not run yet. The first persistent actor does that too. But a node
    /// must vote also while its process has none, so without Akka.Hosting call this when the actor system has started.
    /// </summary>
    /// <param name="system">The actor system.</param>
    /// <param name="journalId">The id of the journal plug-in.</param>
    /// <exception cref="RaftConfigException">A setting is missing or not valid.</exception>
    public static RaftPersistence Get(ActorSystem system, string journalId = JournalId) => Started
        .GetOrCreateValue(system)
        .GetOrAdd(journalId, id => new(() => new RaftPersistence((ExtendedActorSystem)system, id))).Value;

    /// <summary>
    /// Opens the data folder of a node that does not run: to restore a backup into it, or to go on after the loss of a
    /// majority.
    /// </summary>
    /// <param name="settings">The node's section, as for <c>WithRaftPersistence</c>.</param>
    /// <param name="work">Gets the node.</param>
    /// <param name="group">The name of the journal's group.</param>
    /// <exception cref="RaftConfigException">A setting is missing or not valid.</exception>
    public static async Task Offline(
        IConfigurationSection settings, Func<OfflineNode, Task> work, string group = "journal")
    {
        var options = new RaftGroupOptions();
        SettingsSection.Read(settings, options);
        if (options.DataFolder is null)
            throw new RaftConfigException("dataFolder", "(not set)", "it must be the folder of the node");
        var name = JournalNode.PrepareOffline(options, group);
        await RaftOffline.Open(group, options, work).ConfigureAwait(false);
        name.Keep(options.Node!);
    }

    /// <summary>
    /// Removes a persistence id with its events, its snapshots and its highest sequence number. A recovery sees all of
    /// them or none, and a later actor with this id begins at number 1. Actors that have recovered the removed events
    /// can no longer write, delete or save snapshots. The task completes when no query returns anything of the id.
    /// </summary>
    /// <param name="persistenceId">The id. If the journal does not have it, nothing happens.</param>
    /// <param name="actor">
    /// The persistent actor that asks to remove its own data, or null to remove whatever the id has. An actor is
    /// fenced as for a write: it cannot remove events that it has not seen. That needs version 0.6.0 on all nodes.
    /// </param>
    /// <remarks>
    /// All processes that use the journal must have version 0.5.0 or later. The first call rules out a return to an
    /// earlier version.
    /// </remarks>
    /// <exception cref="RaftJournalException">
    /// The actor is stale, a node has an earlier version, or the journal is not available. In the last case the id may
    /// be forgotten all the same.
    /// </exception>
    public async Task Forget(string persistenceId, IActorRef? actor = null)
    {
        ArgumentNullException.ThrowIfNull(persistenceId);
        var forget = new JournalOperation.Forget(StoredName.Of(persistenceId));
        var writer = Writers.Of(actor, persistenceId);
        var first = await (writer is null ? Journal.Run(forget) : Journal.ForgetOwn(forget, writer))
            .ConfigureAwait(false);
        await Journal.FinishDelete(forget.Id, first).ConfigureAwait(false);
    }

    /// <summary>Whether a majority responds to this process now.</summary>
    internal async Task<PersistenceHealthCheckResult> CheckHealth(CancellationToken cancel) =>
        await TryRead(cancel).ConfigureAwait(false) is var (code, text)
            ? new(code.StopsServing() ? PersistenceHealthStatus.Unhealthy : PersistenceHealthStatus.Degraded, text)
            : new(PersistenceHealthStatus.Healthy, "A majority of the journal's nodes responds");

    /// <summary>Reads through a majority. Returns the problem that this shows, or null.</summary>
    internal async Task<(ProblemCode Code, string Text)?> TryRead(CancellationToken cancel)
    {
        try
        {
            var page = await Journal.Group.Read(new(JournalRead.Highest), HealthLimit, cancel).ConfigureAwait(false);
            return page.IsImporting ? (ProblemCode.Starting, RaftJournalException.Importing().Message)
                : Journal.Group.FullBecause is { } full ? (ProblemCode.StateFull, full)
                : null;
        }
        catch (RaftJournalException problem)
        {
            return (ProblemCode.NoLeader, problem.Message);
        }
    }

    private static string ReadHocon()
    {
        using var text = new StreamReader(
            typeof(RaftPersistence).Assembly.GetManifestResourceStream("Raft.Persistence.persistence.conf")!);
        return text.ReadToEnd();
    }
}
