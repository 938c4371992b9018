using System.Globalization;
using System.Text.RegularExpressions;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Simulation.ScriptedScenarios;

/// <summary>
/// Runs a scenario file. Each line that is not a comment and not indented is an event. The indented lines after it are
/// the trace of the cluster. The trace has no idle heartbeats.
/// </summary>
public sealed class ScenarioPlayer
{
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(20);

    private readonly List<string> _lines = [];
    private readonly List<(Regex Line, Action<Match> Act)> _events = [];
    private SimulatedCluster? _cluster;
    private long _call;

    public ScenarioPlayer()
    {
        Event(@"a cluster of (\d)(, without pre-vote)?(, with lease reads)?(, one entry at a time)?", Start);
        Event(@"(n\d) reaches its election timeout", m => Node(m).EndElectionTimeout());
        Event(@"(\d+) ms pass", m => Cluster.Run(TimeSpan.FromMilliseconds(Number(m.Groups[1]))));
        Event(@"(n\d) gets write ([a-z])=(\d+)", Write);
        Event(@"the leader() gets write ([a-z])=(\d+)", Write);
        Event(@"(n\d) gets a write that throws", WriteThatThrows);
        Event(@"(n\d) skips entry (\d+)",
            m => Node(m).Disk.Write([new EntrySkipped(Number(m.Groups[2]), "the scenario")]));
        Event(@"then (n\d) is down", m => Check(!Node(m).IsUp));
        Event(@"entries after (\d+) are lost",
            m => Cluster.Delivers = (_, _, message) => IsUpTo(message, Number(m.Groups[1])));
        Event(@"entries after (\d+) to (n\d) are lost", m => Cluster.Delivers =
            (_, to, message) => to.Value != m.Groups[2].Value || IsUpTo(message, Number(m.Groups[1])));
        Event("no entries are lost", _ => Cluster.Delivers = null);
        Event(@"messages from (n\d) to (n\d) are delayed", DelayMessages);
        Event("no new messages are delayed", _ => Cluster.Delays = null);
        Event("the delayed messages arrive", _ => Cluster.DeliverDelayed());
        Event(@"(n\d) gets read ([a-z])( by lease| of any age| of at most (\d+) ms)?", Read);
        Event(@"(n\d) crashes( after its last write)?", m => Node(m).Crash(m.Groups[2].Success));
        Event(@"(n\d) restarts", m => Cluster.Restart(Node(m)));
        Event(@"(n\d) joins the network", m => Cluster.Add(m.Groups[1].Value));
        Event(@"(n\d) pauses", m => Node(m).Pause());
        Event(@"(n\d) resumes", m => Node(m).Resume());
        Event(@"(n\d) is isolated", m => Cluster.Isolate(Node(m)));
        Event(@"a partition between ([n\d ]+) and ([n\d ]+)",
            m => Cluster.Partition(Ids(m.Groups[1]), Ids(m.Groups[2])));
        Event(@"messages from (n\d) to (n\d) are lost",
            m => Cluster.Cut(new NodeId(m.Groups[1].Value), new NodeId(m.Groups[2].Value)));
        Event("the network heals", _ => Cluster.Heal());
        Event(@"connections to (n\d) break", m => Cluster.ReportBrokenConnection(Node(m)));
        Event(@"the disk of (n\d) hangs", m => Node(m).Disk.HangsUntil = TimeSpan.FromDays(1));
        Event(@"the disk of (n\d) takes (\d+) ms", m => Node(m).Disk.Slowness = Number(m.Groups[2]));
        Event(@"the disk of (n\d) is lost", m => Node(m).ReplaceDisk());
        Event(@"the disk of (n\d) loses its last (\d+) writes", m => Node(m).Disk.LoseLast((int)Number(m.Groups[2])));
        Event(@"(n\d) takes a snapshot and keeps (\d+) entries", TakeSnapshot);
        Event(@"(n\d) transfers leadership to (n\d)", Transfer);
        Event(@"(n\d) changes the voters to ([n\d ]+?)(?: and the learners to (n\d))?", ChangeMembers);
        Event(@"then (n\d) leads term (\d+)",
            m => Check(Node(m) is { Role: Leader, Replica.Ledger.Term: var t } && t == Number(m.Groups[2])));
        Event(@"then (n\d) does not lead", m => Check(Node(m).Role is not Leader));
        Event(@"then (n\d) is in term (\d+)", m => Check(Node(m).Replica.Ledger.Term == Number(m.Groups[2])));
        Event(@"then (n\d) has ([a-z])=(\d+)",
            m => Check(Node(m).Machine[Key(m.Groups[2])].Value == Number(m.Groups[3])));
        Event(@"then (n\d) has committed (\d+)", m => Check(Node(m).Replica.CommitIndex == Number(m.Groups[2])));
        Event(@"then the log of (n\d) has the terms ([\d ]+)", m => Check(Terms(Node(m)) == m.Groups[2].Value));
        Event(@"then the answer is (\w+)", m => Check(Answer() == m.Groups[1].Value));
        Event("then there is no answer", _ => Check(Answer() is null));
    }

    private SimulatedCluster Cluster =>
        _cluster ?? throw new FormatException("a scenario begins with 'a cluster of …'");

    /// <summary>
    /// Runs a scenario. Returns its text with the new trace. It is equal to the old text if the behaviour has not
    /// changed.
    /// </summary>
    /// <exception cref="CheckFailed">A line that begins with "then" is false, or an invariant was violated.</exception>
    /// <exception cref="FormatException">A line is unknown.</exception>
    public static string Play(string scenario)
    {
        var player = new ScenarioPlayer();
        foreach (var line in scenario.ReplaceLineEndings("\n").Split('\n'))
        {
            if (line.StartsWith("    ", StringComparison.Ordinal))
                continue;
            player._lines.Add(line);
            if (line.Length > 0 && line[0] != '#')
                player.Execute(line);
        }

        return string.Join('\n', player._lines);
    }

    private void Execute(string line)
    {
        foreach (var (pattern, act) in _events)
        {
            if (pattern.Match(line) is not { Success: true } match)
                continue;
            try
            {
                act(match);
                if (!line.StartsWith("then ", StringComparison.Ordinal))
                    Cluster.Run(StepTime);
            }
            catch (CheckFailed broken)
            {
                throw new CheckFailed(
                    $"at \"{line}\": {broken.Message}; the trace before it:\n{string.Join('\n', _lines.TakeLast(30))}");
            }

            return;
        }

        throw new FormatException($"unknown line: {line}");
    }

    private void Event(string pattern, Action<Match> act) =>
        _events.Add((new Regex($"^{pattern}$", RegexOptions.CultureInvariant), act));

    private void Start(Match match)
    {
        var settings = new ConsensusSettings
        {
            PreVote = !match.Groups[2].Success,
            LeaseReads = match.Groups[3].Success,
        };
        if (match.Groups[4].Success)
            settings = settings with { MaxBatchEntries = 1 };
        _cluster = new SimulatedCluster((int)Number(match.Groups[1]), 1, settings)
        {
            Faults = FaultMix.None with
            {
                WriteMin = TimeSpan.FromMilliseconds(1),
                WriteMax = TimeSpan.FromMilliseconds(1),
            },
            OnStep = step =>
            {
                if (!Trace.IsIdle(step))
                    _lines.Add("    " + Trace.Line(_cluster!.Now, step));
            },
        };
    }

    private void Write(Match match)
    {
        var command = new RegisterCommand(
            0, ++_call + 1_000_000, Key(match.Groups[2]), Number(match.Groups[3])).ToBytes();
        _call = Cluster.Ask(Node(match), new ClientCommand(command));
    }

    private void WriteThatThrows(Match match)
    {
        Cluster.OnStop = reason => reason.Contains("raft recover --skip", StringComparison.Ordinal);
        var command = new RegisterCommand(0, ++_call + 1_000_000, RegisterMachine.ThrowingKey, 0).ToBytes();
        _call = Cluster.Ask(Node(match), new ClientCommand(command));
    }

    private void Read(Match match)
    {
        var consistency = match.Groups[3].Value switch
        {
            " by lease" => ReadConsistency.Lease,
            "" => ReadConsistency.Linearizable,
            _ => ReadConsistency.Stale,
        };
        _call = Cluster.Ask(Node(match), new ClientRead(new[] { (byte)Key(match.Groups[2]) }, consistency)
        {
            MaxStalenessMs = match.Groups[4].Success ? (int)Number(match.Groups[4]) : 0,
        });
    }

    private void TakeSnapshot(Match match)
    {
        Cluster.Retain = (int)Number(match.Groups[2]);
        Node(match).TakeImage();
    }

    private void DelayMessages(Match match)
    {
        var (sender, receiver) = (new NodeId(match.Groups[1].Value), new NodeId(match.Groups[2].Value));
        Cluster.Delays = (from, to, _) => from == sender && to == receiver;
    }

    private void Transfer(Match match)
    {
        var target = new NodeId(match.Groups[2].Value);
        _call = Cluster.Ask(Node(match), new TransferLeadership(target));
    }

    private void ChangeMembers(Match match)
    {
        var voters = Ids(match.Groups[2]);
        var learners = match.Groups[3].Success ? Ids(match.Groups[3]) : [];
        var members = voters.Concat(learners).Select(v => new Member(v, "host:1")).ToList();
        _call = Cluster.Ask(Node(match), new ChangeMembership(members, voters));
    }

    private string? Answer() => Cluster.Answers.GetValueOrDefault(_call) switch
    {
        null => null,
        ReadAnswer.Value value =>
            RegisterMachine.ReadAnswer(value.Result.Span).Value.ToString(CultureInfo.InvariantCulture),
        var answer => answer.GetType().Name,
    };

    private static string Terms(SimulatedNode node)
    {
        var log = node.Replica.Ledger.Log;
        return string.Join(
            ' ', Enumerable.Range(1, (int)log.LastIndex).Where(i => i > log.BaseIndex).Select(i => log[i].Term));
    }

    private static void Check(bool holds)
    {
        if (!holds)
            throw new CheckFailed("this is false");
    }

    private static bool IsUpTo(PeerMessage message, long index) =>
        message is not AppendEntries { Entries.Count: > 0 } append || append.Entries[^1].Index <= index;

    private SimulatedNode Node(Match match) => match.Groups[1].Length == 0
        ? Cluster.Leader ?? throw new CheckFailed("there is no leader")
        : Cluster.Nodes[new NodeId(match.Groups[1].Value)];

    private static List<NodeId> Ids(Group names) => [.. names.Value.Split(' ').Select(n => new NodeId(n))];

    private static int Key(Group letter) => letter.Value[0] - 'a';

    private static long Number(Group digits) => long.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);
}
