using Akka.Actor;
using Akka.Event;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Storage;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>
/// Deletes a stopped replica. One write decides it: the tombstone, as the last event of the replica's journal. Before
/// it nothing has changed. After it no version starts the node, and its data can be erased at any time.
/// </summary>
internal sealed class ReplicaDeletion(ExtendedActorSystem system, string group, RaftSettings settings)
{
    private const int MostReads = 20;

    private readonly TimeProvider _time = SystemTime.Of(system);
    private readonly string _owner = RaftNode.NameOnDisk(group, settings.Node);
    private readonly Ledger _ledger = new();

    /// <summary>Deletes the replica. Returns its tombstone, or null if it has never stored anything.</summary>
    /// <param name="work">The work of its nodes in this actor system, or null.</param>
    /// <param name="ask">How to ask the group whether the replica is removed; null to delete it in any case.</param>
    /// <param name="cancel">Cancels the deletion before the tombstone.</param>
    public async Task<ReplicaDeleted?> Run(
        BackgroundWork? work, (RaftClient? Through, TimeSpan Timeout)? ask, CancellationToken cancel)
    {
        await AwaitEnd(work, cancel).ConfigureAwait(false);
        var guard = JournalGuard.Of(system.Settings.Config, settings);
        guard?.BeforeCreation();
        // Only a warning, because a replica whose journal is lost for good must remain deletable.
        if (guard?.WhyNotOwn(_owner) is not null)
            system.Log.Warning(
                "The journal of group {0} is not in its place, so its deletion uses a second one. If you put the right "
                + "one back, repeat the deletion", group);
        var records = new PluginRecords(system, settings, _owner);
        var (number, last) = await records.Last().ConfigureAwait(false);
        if (last is not ReplicaDeleted tombstone)
        {
            if (await Read(records, number, mayBeDamaged: ask is null).ConfigureAwait(false) is not { } end)
                return null;
            // The group a-b with the node c has the same persistence id as the group a with the node b-c.
            if (_ledger.Bootstrap is { } disk && disk.Node != settings.Node)
                throw Refusal($"the data under its name belongs to the node {disk.Node} of another group");
            tombstone = new ReplicaDeleted(ask is var (through, timeout)
                ? await ConfirmRemoval(through, timeout, cancel).ConfigureAwait(false)
                : _ledger.Configuration);
            cancel.ThrowIfCancellationRequested();
            await records.Write(number = end + 1, tombstone).ConfigureAwait(false);
        }

        await ReplicaEraser.Erase(system, settings, _owner, number).ConfigureAwait(false);
        system.Log.Info("The replica {0} of group {1} is deleted", settings.Node, group);
        return tombstone;
    }

    /// <summary>
    /// Asks a group whether it has removed a stopped replica. Returns the reason to keep that or null, and the members
    /// if a majority has answered.
    /// </summary>
    public static async Task<(string? Objection, ClusterConfiguration? Members)> Ask(
        RaftClient client, RemovalProof proof, TimeSpan timeout, CancellationToken cancel)
    {
        var read = await client.Barrier(timeout, cancel).ConfigureAwait(false);
        if (read is not ReadAnswer.Value confirmed)
            return ($"no majority has confirmed its removal: {read}", null);
        var status = await client.Submit(RemoteNodes.AnyStatus, timeout, cancel).ConfigureAwait(false);
        // Each further read makes the leader tell its followers what is committed.
        for (var left = MostReads; left > 0 && !RemovalProof.IsCurrent(confirmed.AppliedIndex, status); left--)
        {
            if (await client.Barrier(timeout, cancel).ConfigureAwait(false) is not ReadAnswer.Value)
                break;
            status = await client.Submit(RemoteNodes.AnyStatus, timeout, cancel).ConfigureAwait(false);
        }

        return (proof.Objection(confirmed.AppliedIndex, status), status.Configuration);
    }

    /// <summary>Waits until the stopped node writes no more files.</summary>
    public async Task AwaitEnd(BackgroundWork? work, CancellationToken cancel)
    {
        for (var begun = _time.GetTimestamp(); work is { IsDone: false };)
        {
            if (_time.GetElapsedTime(begun) > settings.SnapshotDeadline)
                throw Refusal("a snapshot or a query of its stopped node still runs. Try again later");
            await Task.Delay(TimeSpan.FromMilliseconds(10), _time, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Reads the ledger. Returns the last number that a record covers, or null if there is none.</summary>
    private async Task<long?> Read(PluginRecords records, long highest, bool mayBeDamaged)
    {
        long covered = 0;
        try
        {
            if (await records.Snapshot().ConfigureAwait(false) is { Snapshot: LedgerSnapshot snapshot } found)
            {
                covered = found.Metadata.SequenceNr;
                _ledger.Apply(snapshot);
            }
            else if (highest == 0)
                return null;
            if (covered < highest)
                await records.Replay(covered + 1, highest, _ledger.Apply).ConfigureAwait(false);
        }
        catch (IOException damage)
        {
            if (!mayBeDamaged)
                throw Refusal($"{damage.Message}. If the group has removed it, use Destroy");
        }

        return Math.Max(highest, covered);
    }

    private async Task<ClusterConfiguration> ConfirmRemoval(
        RaftClient? through, TimeSpan timeout, CancellationToken cancel)
    {
        using var own = through is null ? ConnectToMembers() : null;
        var client = through ?? own!;
        if (client.Group != group)
            throw Refusal($"the client belongs to the group {client.Group}");
        var proof = new RemovalProof(settings.Node, HistoryIdentity.TextOf(_ledger), _ledger.DataEpoch);
        var (objection, members) = await Ask(client, proof, timeout, cancel).ConfigureAwait(false);
        return objection is null
            ? members!
            : throw Refusal(members is null ? $"{objection}. Pass a client of the present members" : objection);
    }

    private RaftClient ConnectToMembers()
    {
        var (here, others) = (system.Provider.DefaultAddress, _ledger.Configuration.Members.Remove(settings.Node));
        if (others.IsEmpty || !here.HasGlobalScope)
            throw Refusal("it can reach no other member to confirm its removal. Pass a client of the group. If the "
                + "whole group is no longer needed, use Destroy");
        Keyring.Of(system).Adopt(settings.Secret);
        return RaftClient.Connect(
            system, group, others.Values.Select(member => Address.Parse(RemotePeers.RootOf(member.Address, here))));
    }

    private InvalidOperationException Refusal(string reason) =>
        new($"The replica {settings.Node} of group {group} is not deleted: {reason}");
}
