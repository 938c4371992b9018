using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Creates the role of one node in a given state. A spec sends it messages and checks what it sends.</summary>
internal static class Given
{
    public static readonly NodeId Me = new("n1");
    public static readonly NodeId Other = new("n2");
    public static readonly NodeId Third = new("n3");

    public static readonly TimeSpan Start = TimeSpan.FromSeconds(100);

    public static TimeSpan Ms(double ms) => TimeSpan.FromMilliseconds(ms);

    public static ClusterConfiguration Voters(int count) =>
        ClusterConfiguration.Of(Enumerable.Range(1, count).Select(i => new Member(new NodeId($"n{i}"), $"host{i}:1")));

    /// <summary>A node that has just started. Its log has an entry for each of these terms.</summary>
    public static Replica Node(long term, long[] log, int voters = 3, ConsensusSettings? settings = null) =>
        Node(Me, Voters(voters), term, log, settings);

    /// <summary>The same for any member of any group.</summary>
    public static Replica Node(
        NodeId self, ClusterConfiguration group, long term, long[] log, ConsensusSettings? settings = null)
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", self, 1, group));
        if (log.Length > 0)
            ledger.Apply(new EntriesAppended(0, Entries(1, log)));
        if (term > 0)
            ledger.Apply(new TermStarted(term));
        return new Replica(
            self, settings ?? new ConsensusSettings(), ledger, new Random(1), Start - TimeSpan.FromMinutes(1));
    }

    /// <summary>An empty turn, for specs of classes that write into a turn.</summary>
    public static Turn Turn(Replica? replica = null, TimeSpan? at = null) =>
        new(new Follower(replica ?? Node(term: 1, log: [1]), Start), at ?? Start);

    /// <summary>A follower that has just started.</summary>
    public static Follower Follower(long term, long[] log, int voters = 3, ConsensusSettings? settings = null) =>
        new(Node(term, log, voters, settings), Start);

    /// <summary>A node that became a candidate after its election timeout, and the turn in which it did.</summary>
    public static (Candidate Candidate, Turn Turn) Candidate(long term, long[] log, int voters = 3, bool preVote = true)
    {
        var turn = Follower(term, log, voters, new ConsensusSettings { PreVote = preVote })
            .On(ElectionTimeout.Instance, Start + TimeSpan.FromSeconds(5));
        return (Assert.IsType<Candidate>(Done(turn)), turn);
    }

    /// <summary>
    /// A leader of the term after <paramref name="term"/>, elected by the second node. Its no-op is durable.
    /// </summary>
    public static Leader Leader(long term, long[] log, int voters = 3, ConsensusSettings? settings = null) =>
        Elect(Node(term, log, voters, settings));

    /// <summary>Makes the node the leader of the next term. Its no-op is durable.</summary>
    public static Leader Elect(Replica node)
    {
        var (term, voters) = (node.Ledger.Term, node.Ledger.Configuration.Members.Count);
        Role role = new Follower(node, Start);
        role = Done(role.On(ElectionTimeout.Instance, Start + TimeSpan.FromSeconds(5)));
        for (var voter = 2; role is Candidate && voter <= voters; voter++)
        {
            var id = new NodeId($"n{voter}");
            role = Done(role.Receive(id, new VoteReply(term, term + 1, true, PreVote: true)));
            if (role is Candidate)
                role = Done(role.Receive(id, new VoteReply(term + 1, term + 1, true)));
        }

        while (role is Candidate)
            role = Done(role.Receive(Other, new VoteReply(term + 1, term + 1, true)));
        return Assert.IsType<Leader>(role);
    }

    /// <summary>Consecutive entries with these terms.</summary>
    public static IReadOnlyList<LogEntry> Entries(long from, params long[] terms) =>
        [.. terms.Select((term, i) => Entry(from + i, term))];

    public static LogEntry Entry(long index, long term) =>
        new()
        {
            Index = index,
            Term = term,
            Kind = EntryKind.Command,
            Payload = BitConverter.GetBytes(index * 1000 + term),
        };

    public static AppendEntries Append(
        long term, long prevIndex, long prevTerm, IReadOnlyList<LogEntry>? entries = null, long commit = 0,
        long request = 1) =>
        new(term, prevIndex, prevTerm, entries ?? [], commit, 1, request);

    /// <summary>Completes the writes of a turn. Returns the role after it.</summary>
    public static Role Done(Turn turn)
    {
        while (turn.Unsaved().Count > 0)
            turn.Saved();
        return turn.Role;
    }

    /// <summary>The role gets a message from a peer, by default 5 s after the start.</summary>
    public static Turn Receive(this Role role, NodeId from, PeerMessage message, TimeSpan? at = null) =>
        role.On(new Received(from, message), at ?? Start + TimeSpan.FromSeconds(5));

    /// <summary>The message of this type that the turn sends to a peer. Completes its writes first.</summary>
    public static T Sent<T>(this Turn turn, NodeId to)
        where T : PeerMessage
    {
        Done(turn);
        return Assert.Single(
            turn.Requests.Concat(turn.Promises).Where(m => m.To == to).Select(m => m.Message).OfType<T>());
    }
}
