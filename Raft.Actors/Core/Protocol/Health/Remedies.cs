using System.Globalization;

namespace Raft.Actors.Protocol;

/// <summary>The cure for each kind of problem.</summary>
/// <param name="Group">The name of an embedded group, which its commands need; null for the store.</param>
/// <param name="Members">The members with their addresses, as far as they are known.</param>
internal readonly record struct Remedies(string? Group, ClusterConfiguration Members)
{
    /// <summary>The advice for nodes that may have no majority with data any more.</summary>
    public const string NoMajority = "If no majority has the cluster's data any more, see raft recover.";

    /// <summary>The advice for nodes of two histories.</summary>
    public const string ChooseHistory = "Each side may hold writes that the other lacks, so delete no data folder. "
        + "Stop the side that clients should not use, move its folders aside, start its nodes empty, and add them "
        + "again. If the side to keep has no majority, recover it first (raft recover).";

    /// <summary>The advice for a node under repair.</summary>
    public const string AwaitRepair = "Do not remove the node: its journal can have acknowledged writes. If there is "
        + "no leader, start the voters that are down.";

    // This command covers all groups of a process, so it takes no --group.
    private const string Bootstrap = "bootstrap";

    /// <summary>The way out when no voter has entries that may have been acknowledged.</summary>
    public const string LostEntries = "Stop all nodes. If you have copied or moved their data, start them with the "
        + "original folders. Otherwise check the disks, and restore a backup, or accept the loss: run raft recover on "
        + "the node whose log reaches furthest.";

    /// <summary>The advice for a release that computes other results from the same commands.</summary>
    public const string RollBack = "Roll back, and give the changed command a new Version or the machine a successor. "
        + "If no code has changed, look for a nondeterministic handler. To accept a changed wording or order of "
        + "properties, raise raft.replay.generation on all nodes. That accepts every other change too, so first make "
        + "sure that no value in the state differs.";

    /// <summary>The node whose own address <see cref="Members"/> may lack, and that address; or null.</summary>
    public Member? Own { get; init; }

    /// <inheritdoc cref="GroupProblems.PlacedSet"/>
    public string? PlacedSet { get; init; }

    private string InCode => Group is null ? "" : " (or with Members.AddVoter)";

    /// <summary>A remedy for a reader who knows that a majority responds with its data.</summary>
    public static string WithoutRecovery(string remedy) =>
        remedy.Replace($" {NoMajority}", "", StringComparison.Ordinal);

    /// <summary>Adds the cure to a symptom.</summary>
    public GroupProblem For(Symptom symptom)
    {
        var isUsual = symptom.Advice is null || symptom.LeadsToCommand;
        if (PlacedSet is not null && isUsual && InPlacedSet(symptom.Code, symptom.Member) is var (advice, order))
            return new(symptom, advice, order);
        var (remedy, command) = Of(symptom.Code, symptom.Member);
        return new GroupProblem(
            symptom, symptom.Advice ?? remedy,
            command is null || !isUsual ? null
            : Group is null || command == Bootstrap ? $"raft {command}"
            : $"raft {command} --group {Group}");
    }

    /// <summary>The cures that differ where placement manages the members; otherwise null.</summary>
    private (string Remedy, string? Command)? InPlacedSet(ProblemCode code, NodeId? node) => code switch
    {
        ProblemCode.MemberSilent or ProblemCode.MemberTooOld => (
            "Start it with the release of the others, or check its log, its machine and the network. Placement "
            + "replaces a host that stays silent. Only if it is gone for good, give it up now:",
            $"raft remove {node} --group {PlacedSet}"),
        ProblemCode.NodeStopped => (
            "Remove the cause, and restart its host. If only this copy is damaged, set it aside, and it is rebuilt:",
            $"raft remove {node} --group {Group}"),
        ProblemCode.OtherHistory => (
            "Each side may hold writes that the other lacks. To keep the side without this host, set its copy aside:",
            $"raft remove {node} --group {Group}"),
        ProblemCode.DiskLost => ("Placement rebuilds it, as soon as the shard has a leader and a host has room.", null),
        ProblemCode.MemberRemoved or ProblemCode.MemberNotAdded => ("Placement is moving this replica.", null),
        ProblemCode.StateFull => (
            "If the hosts lack memory, start another one, and placement moves replicas to it. Otherwise delete data, "
            + "or raise the limit on all hosts, and restart one at a time.", null),
        ProblemCode.EntriesLost => (
            "If you have copied or moved the hosts' data, stop them, and start them with the original folders. "
            + "Otherwise check the disks, and restore the shard, or accept the loss: stop the host whose log reaches "
            + $"furthest, run raft recover --group {Group} there, and start it again.", null),
        ProblemCode.VoteWithheld => (
            "Start those hosts, or check the network. If they are gone for good and the shard has no leader, recover "
            + $"it on the host whose log reaches furthest: stop that host, and run raft recover --group {Group}.",
            null),
        ProblemCode.AwaitsVoters => ("Placement adds them, or says what it waits for.", null),
        _ => null,
    };

    private (string Remedy, string? Command) Of(ProblemCode code, NodeId? node) => code switch
    {
        ProblemCode.NodeStopped => ("If it has failed, remove the cause. Then start its process again.", null),
        ProblemCode.Outvoted or ProblemCode.Diverged => (
            "Find out which state is right (raft hash), and correct the state machine. If the state of this member is "
            + "wrong, replace it with that of the leader:", $"reset {node}"),
        ProblemCode.ReplayDiffers or ProblemCode.ReleaseDiffers => (RollBack, null),
        ProblemCode.Repairing => (AwaitRepair, null),
        ProblemCode.MemberRemoved => ("Use another node, and stop this one. Or add it again:", Add(node)),
        ProblemCode.DiskLost => ($"Add it again while it runs, through another node{InCode}:", Add(node)),
        ProblemCode.NotFounded => (
            "If it has ever had data, check its data folder and its volume, or restore a backup. Only if it is new, "
            + "start all members, and give the order:", Bootstrap),
        ProblemCode.MemberNotAdded => (
            $"Check its name and address. {NoMajority} Otherwise add it through another node{InCode}:", Add(node)),
        ProblemCode.ShardMissing => (
            "Start the hosts that have it, and check their volumes. Only if its data is lost, restore it:",
            "restore FILE"),
        ProblemCode.ZoneSilent => (
            "Bring the zone back. If it is gone for good, give up each of its hosts with raft remove.", null),
        ProblemCode.TooFewReplicas => ("Start another host, or give one more memory or disk space.", null),
        ProblemCode.WrongRelease => ("Deploy the release that ran it last.", null),
        ProblemCode.AwaitsRebuild => ("Replace no other host until this one is ready.", null),
        ProblemCode.PlacementBlocked => ("Placement goes on by itself when that is corrected.", null),
        ProblemCode.WrongSecret => (
            "Give all nodes the same raft.secret, and restart those that you have changed. Remove no member.", null),
        ProblemCode.WrongCluster => (
            "If it belongs to another cluster, correct the addresses in raft.members. If it is new and has a wrong "
            + "raft.cluster-id, correct that, move its data folder aside, and start it again.", null),
        ProblemCode.NoLeader => (
            "Start the voters that are down, and check that the nodes can connect to each other.", null),
        ProblemCode.EntriesLost => (LostEntries, null),
        ProblemCode.VoteWithheld => (
            "Start those voters, or check the network, and keep this node's data. If they are gone for good and the "
            + "others elect no leader, stop all nodes, and run raft recover on the one whose log reaches furthest.",
            null),
        ProblemCode.Outnumbered => (ChooseHistory, null),
        ProblemCode.OtherHistory => (
            "Each side may hold writes that the other lacks, so delete no data folder. The side without this member "
            + "has a leader. To keep that side, stop this member, move its folder aside, start it empty, and then:",
            Add(node)),
        ProblemCode.AwaitsVoters => (
            "Start the others with empty data folders, or repeat the command and tell it to run alone.", null),
        ProblemCode.Quarantined => (
            "If they still run, restart this process, even if a leader returns meanwhile. Otherwise start them.", null),
        ProblemCode.CutOff => ("Check that the nodes can connect to each other in both directions.", null),
        ProblemCode.MemberTooOld => (
            "Start it with the version of the others, and keep its data. Or give it up:", $"remove {node}"),
        ProblemCode.MemberSilent => (
            "Start it, or check its log, its machine and the network. Only if it is gone for good:", $"remove {node}"),
        ProblemCode.NoSpareVoter => ("Restart no other voter until those are back or replaced.", null),
        ProblemCode.Starting => ("Wait until it has caught up with a leader.", null),
        ProblemCode.DiskSlow => ("Stop what else uses that disk, or move the node to a faster one.", null),
        ProblemCode.MemberLagging => (
            "Wait if it has just started. Otherwise check its processor, its disk and its network.", null),
        ProblemCode.FailedOver => ("They return by themselves when this node's other problems are cured.", null),
        ProblemCode.StateFull => (
            "Delete data. Or raise the limit on all nodes, and restart one node at a time.", null),
        ProblemCode.LeasesFull => ("Revoke leases, delete keys with a time to live, or raise raft.memory.", null),
        ProblemCode.CertificateRefused or ProblemCode.CertificateExpires => (
            "Replace the certificate, and restart one process at a time.", null),
        ProblemCode.DiskLow => (
            "Free space on that disk, or enlarge it. Delete no file of the node, except for folders that end in "
            + "-damaged or -reset.", null),
        ProblemCode.SnapshotsFailing => (
            "No data is lost. Correct the state's type or its serializer, and deploy that. Then try it:",
            "snapshot"),
        ProblemCode.ConversionFails => (
            "No data is lost, and the active class goes on. Correct the conversion, and give the successor a new "
            + "version number. Or correct the state with a command, and rehearse the activation again.", null),
        ProblemCode.TablesIncompatible => (
            "No data has changed. Correct this release as the message says, or deploy the one that ran before. If all "
            + "members of another group or shard have a newer RaftAkka by now, build that release with it.", null),
        ProblemCode.IndexFailed => (
            "Correct those rows with a command or raft correct. Then run raft tables --rebuild-index, which names "
            + "any further ones. Or deploy a release without the index, and drop it.", null),
        ProblemCode.MigrationFailing => (
            "No table has changed, and you can roll back. Deploy a corrected migration, or correct those rows with the "
            + "previous release. Then activate the version again.", null),
        ProblemCode.TablesPaused => ("Finish the rollout, and run raft activate. Or roll back.", null),
        ProblemCode.FillFailing => ("No data is lost. Correct that row, and the work continues.", null),
        ProblemCode.JobFailing => (
            "Correct that row, or deploy a release that can do it, and the job goes on by itself within ten seconds. "
            + "Or end it with raft tables --cancel-job and its number; the rows that it has done stay changed.", null),
        ProblemCode.TimersBlocked => (
            "The timer stays pending, and all later ones wait behind it. Deploy a release that can run its command, or "
            + "end it with CancelTimer. If the release lacks a property on purpose, name that with Unrelated, or "
            + "drop it and activate the drop.", null),
        ProblemCode.EffectsFailing => (
            "Remove the cause, and they succeed by themselves. The group's page can retry them now, or give them up.",
            null),
        ProblemCode.OnHold => (
            "That is right for a drill. In production, first see to pending work that has run since the backup. Then:",
            "hold --release"),
        ProblemCode.EffectsUnrecorded => (
            "Finish the upgrade of the library. Until then, deploy no release that changes a command's effects.", null),
        ProblemCode.FailuresUnhandled => (
            "See what is left undone on the group's page, or with raft failures, and make up for it. Then:",
            "failures --dismiss"),
        ProblemCode.ServiceFailing => (
            "The log of that process has the exception. Remove its cause; the service starts again by itself.", null),
        ProblemCode.KeysUnusable => (
            "The leader of this group creates the next key by itself. If it does not, read its log.", null),
        ProblemCode.BackupFailing => (
            "Remove the cause; another try follows by itself. If a folder is full, it needs room for one backup more "
            + "than raft.backup.keep, and for their log files.", null),
        ProblemCode.BackupOverdue => (
            "Cure the other problems first. Without any, a backup hangs, or takes too long for raft.backup.every: "
            + "check its folder or its target.", null),
        ProblemCode.BackupGap => (
            "A full backup follows by itself, and ends this problem. The times within the gap cannot be restored. If "
            + "it happens again, shorten raft.backup.log, and check that the folder or the target is fast, and shared "
            + "by all members.", null),
        ProblemCode.ClockDiffers => ("Correct the clock of that machine, for example with NTP.", null),
        ProblemCode.TimeAhead => (
            "A clock was ahead. If all clocks are right now, bring the stored time back:", "clock --reset"),
        _ => throw new ArgumentOutOfRangeException(nameof(code), code, "This code has no remedy"),
    };

    /// <summary>The command that gives a member the place that it has had.</summary>
    private string Add(NodeId? node)
    {
        var known = node is { } name ? Members.Members.GetValueOrDefault(name) : null;
        var member = known ?? (Own?.Node == node ? Own : null);
        return $"add {node} {member?.Address ?? "HOST:PORT"}"
            + (known is not null && !Members.IsVoter(known.Node) && Members.Target?.Contains(known.Node) != true
                ? " --learner" : "")
            + (member is { Priority: not 1 and var priority }
                ? string.Create(CultureInfo.InvariantCulture, $" --priority {priority}") : "");
    }
}
