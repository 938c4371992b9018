using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>A leader and commands that members of an older version cannot apply.</summary>
public sealed class FeatureLevelSpecs
{
    private const int New = FeatureLevels.FirstWritten;

    private static readonly TimeSpan Later = Start + TimeSpan.FromSeconds(60);

    [Fact]
    public void A_command_that_a_member_cannot_apply_is_refused_with_the_names_of_the_members()
    {
        var leader = LeaderOf(New);
        Tell(leader, Other, New);
        Tell(leader, Third, null);

        var refusal = Assert.IsType<CommandAnswer.NeedsUpgrade>(Propose(leader, New));

        Assert.Equal([Third], refusal.Nodes);
        Assert.DoesNotContain(leader.Replica.Ledger.TailAfter(0), entry => entry.Kind == EntryKind.Level);
    }

    [Theory]
    [InlineData("learner", 0, false, true)]
    [InlineData("learner", 0, true, false)]
    [InlineData("learner", 1, false, false)]
    [InlineData("voter", 0, false, true)]
    [InlineData("voter", 1, false, false)]
    public void A_member_that_has_never_run_blocks_no_command(
        string role, long disk, bool hasAnswered, bool isAccepted)
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 1, ClusterConfiguration.Create(
            Voters(2).Members.Values.Select(one => one.Node == Me ? one : one with { Incarnation = disk }),
            role == "voter" ? [Me, Other] : [Me])));
        var levels = new FeatureLevels(Me, ledger, new(New, 0));

        if (hasAnswered)
            levels.Heard(new Received(Other, new RequestVote(1, 1, 1)));

        Assert.Equal(isAccepted, levels.Refuse(new(New, 0), isNewLeader: false) is null);
    }

    [Fact]
    public void A_level_that_no_command_needs_waits_until_all_members_know_it()
    {
        var leader = LeaderOf(New);
        Tell(leader, Other, New);
        Tell(leader, Third, null);
        Assert.Null(Propose(leader, 0, wanted: New));
        Assert.Equal(0, leader.Replica.Ledger.Configuration.Level);

        Tell(leader, Third, New);

        Assert.Null(Propose(leader, 0, wanted: New));
        Assert.Equal(New, leader.Replica.Ledger.Configuration.Level);
    }

    [Fact]
    public void The_first_command_of_a_level_follows_an_entry_that_older_versions_cannot_read()
    {
        var leader = LeaderOf(New);
        Tell(leader, Other, New);
        Tell(leader, Third, New + 1);

        Assert.Null(Propose(leader, New));
        Assert.Null(Propose(leader, New));
        Tell(leader, Other, New);
        Done(leader.On(Flush.Instance, Later));

        var tail = leader.Replica.Ledger.TailAfter(0).TakeLast(3).ToList();
        Assert.Equal([EntryKind.Level, EntryKind.Command, EntryKind.Command], tail.Select(entry => entry.Kind));
        Assert.Equal(New, leader.Replica.Ledger.Configuration.Level);
        Assert.Equal(3, leader.Replica.Ledger.Configuration.Members.Count);
    }

    [Fact]
    public void A_new_leader_asks_to_try_again_until_the_members_have_answered()
    {
        var leader = LeaderOf(New);

        Assert.IsType<CommandAnswer.NotCommitted>(Propose(leader, New, Start + TimeSpan.FromSeconds(5)));
        Assert.IsType<CommandAnswer.NeedsUpgrade>(Propose(leader, New, Later));
    }

    /// <summary>The configuration has the new level for all, and one member has gone back to the old version.</summary>
    [Fact]
    public void A_new_leader_does_not_trust_the_levels_from_before_its_election()
    {
        var before = LeaderOf(New);
        Tell(before, Other, New);
        Tell(before, Third, New);
        Done(before.On(HeartbeatDue.Instance, Later));
        var (leader, soon) = (Elect(before.Replica), Start + TimeSpan.FromSeconds(5));
        Tell(leader, Other, New);

        Assert.IsType<CommandAnswer.NotCommitted>(Propose(leader, New, soon));
        Assert.Null(Propose(leader, 0, soon, wanted: New));
        Tell(leader, Third, null);

        Assert.Equal([Third], Assert.IsType<CommandAnswer.NeedsUpgrade>(Propose(leader, New, soon)).Nodes);
        Assert.Equal(0, leader.Replica.Ledger.Configuration.Level);
    }

    [Fact]
    public void A_command_that_the_leader_cannot_read_is_refused()
    {
        var leader = LeaderOf(New);

        Assert.IsType<CommandAnswer.Refused>(Propose(leader, FeatureLevels.Unreadable));
    }

    [Fact]
    public void The_configuration_keeps_the_levels_of_members_that_stop_answering()
    {
        var leader = LeaderOf(New);
        Tell(leader, Other, New);
        Tell(leader, Third, New);
        Done(leader.On(HeartbeatDue.Instance, Later));
        var members = leader.Replica.Ledger.Configuration.Members;
        Assert.All(members.Values, member => Assert.Equal(New, member.Level));

        var next = new FeatureLevels(Other, leader.Replica.Ledger, new(New, 0));

        Assert.Null(next.Refuse(new(New, 0), isNewLeader: false));
    }

    [Fact]
    public void The_leader_raises_the_level_of_the_library_once_all_members_know_it()
    {
        var leader = LeaderOf(New, ofTheLog: New);
        Tell(leader, Other, New, FeatureLevel.KnownLibrary);
        Tell(leader, Third, New);
        Heartbeats(leader, from: 0);
        Assert.Equal([Third], Assert.IsType<CommandAnswer.NeedsUpgrade>(Propose(leader, 0, library: 1)).Nodes);
        Assert.Equal(new FeatureLevel(New, 0), leader.Replica.Ledger.Configuration.Levels);

        Tell(leader, Third, New, FeatureLevel.KnownLibrary);
        Heartbeats(leader, from: 10);

        var raise = leader.Replica.Ledger.TailAfter(0)[^1];
        Assert.Equal(
            (EntryKind.LibraryLevel, new FeatureLevel(New, FeatureLevel.KnownLibrary)),
            (raise.Kind, raise.Configuration!.Levels));
    }

    [Fact]
    public void A_release_that_may_be_refused_leaves_the_way_back_to_the_last_library_open()
    {
        var (leader, isInDoubt) = (LeaderOf(New, ofTheLog: New), true);
        leader.Replica.Levels.IsInDoubt = () => isInDoubt;
        Tell(leader, Third, New, FeatureLevel.KnownLibrary);
        Heartbeats(leader, from: 0);
        Assert.Equal(0, leader.Replica.Ledger.Configuration.LibraryLevel);

        isInDoubt = false;
        Heartbeats(leader, from: 10);

        Assert.Equal(FeatureLevel.KnownLibrary, leader.Replica.Ledger.Configuration.LibraryLevel);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void For_the_library_a_voter_that_has_never_answered_counts_as_the_floor(int level, bool isAccepted)
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 1, Voters(2)));
        var levels = new FeatureLevels(Me, ledger, new(New, 3)) { Floor = new(0, 2) };

        Assert.Equal(isAccepted, levels.Refuse(new(0, level), isNewLeader: false) is null);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_new_history_begins_with_the_library_of_those_that_found_it(int ofOther)
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 1, Voters(3)));
        var levels = new FeatureLevels(Me, ledger, new(New, 3)) { Floor = new(1, 2) };

        levels.Heard(new Received(Other, new RequestVote(1, 1, 1)) { Level = New, LibraryLevel = ofOther });

        Assert.Equal(new FeatureLevel(1, ofOther), levels.OfNewHistory);
    }

    [Fact]
    public void A_higher_level_of_the_machine_and_new_disks_keep_the_level_of_the_library()
    {
        var leader = LeaderOf(New, libraryOfTheLog: 1);
        Tell(leader, Other, New, library: 1);
        Tell(leader, Third, New, library: 1);

        Assert.Null(Propose(leader, New));
        Tell(leader, Other, New, library: 1);
        Done(leader.On(HeartbeatDue.Instance, Later));

        var members = leader.Replica.Ledger.Configuration;
        Assert.Equal(new FeatureLevel(New, 1), members.Levels);
        Assert.Equal(
            [FeatureLevel.KnownLibrary, 1, 1], members.Members.Values.Select(member => member.LibraryLevel));
    }

    /// <summary>A leader of three whose own disk and members are known.</summary>
    private static Leader LeaderOf(int level, int ofTheLog = 0, int libraryOfTheLog = 0)
    {
        var group = ClusterConfiguration.Of(
            Voters(3).Members.Values.Select(member => member with { Incarnation = 1 }))
            .At(new(ofTheLog, libraryOfTheLog));
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 1, group));
        var leader = Elect(new Replica(
            Me, new ConsensusSettings { CheckQuorum = false }, ledger, new Random(1), Start - TimeSpan.FromMinutes(1),
            level: new(level, FeatureLevel.KnownLibrary)));
        leader.Replica.Levels.Forget();
        return leader;
    }

    /// <summary>Lets the leader record the members' levels, commit that, and then raise the log.</summary>
    private static void Heartbeats(Leader leader, int from)
    {
        foreach (var second in Enumerable.Range(from, 2))
        {
            Tell(leader, Other, New, FeatureLevel.KnownLibrary);
            Done(leader.On(HeartbeatDue.Instance, Later + TimeSpan.FromSeconds(second)));
        }
    }

    /// <summary>A member acknowledges the whole log, and tells its level.</summary>
    private static void Tell(Leader leader, NodeId from, int? level, int library = 0) =>
        Done(leader.On(new Received(from, Answer(leader)) { Level = level, LibraryLevel = library }, Later));

    private static AppendReply Answer(Leader leader) =>
        new(leader.Replica.Ledger.Term, true, leader.Replica.Ledger.Log.LastIndex, 0, 0, 1, 1);

    /// <summary>Proposes a command. Returns its refusal, or null if the leader accepts it.</summary>
    private static ClientAnswer? Propose(Leader leader, int level, TimeSpan? at = null, int wanted = 0, int library = 0)
    {
        var turn = leader.On(
            new Propose(
                7, EntryKind.Command, new byte[] { 1 }, Level: level, WantedLevel: wanted, LibraryLevel: library),
            at ?? Later);
        Done(turn);
        return turn.Answers.Count == 0 ? null : Assert.Single(turn.Answers).Outcome;
    }
}
