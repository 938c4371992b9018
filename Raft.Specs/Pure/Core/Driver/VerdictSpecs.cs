using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A node that was outvoted stays out, and gives its state to no other node.</summary>
public sealed class VerdictSpecs
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(8);

    private readonly SimulatedCluster _cluster = new(3, user: new Flaw())
    {
        ExpectsAlarms = true,
        Adjusts = settings => settings with { OnDivergence = DivergenceAction.Stop },
    };

    private readonly SimulatedNode _right, _wrong, _third;
    private readonly List<Decision> _decisions = [];
    private long _written;

    public VerdictSpecs()
    {
        _right = _cluster.Elect();
        (_wrong, _third) = (_cluster.All.First(node => node != _right), _cluster.All.Last(node => node != _right));
        _cluster.OnStep = step => _decisions.AddRange(step.Turn.Decisions);
        Write();
    }

    [Fact]
    public void A_follower_that_needs_a_snapshot_waits_for_a_sound_node()
    {
        LeaveOnlyTheWrongSnapshot();
        Assert.False(HasFlaw(_third));
        Assert.Contains(new Decision.StateWithheld(_third.Id), _decisions);

        Restart(_right);

        Assert.Equal((_right.AppliedIndex, false), (_third.AppliedIndex, HasFlaw(_third)));
        Assert.All(_cluster.All, node => Assert.Equal([_wrong.Id], node.Replica.Diverged));
    }

    [Fact]
    public void An_operator_can_accept_the_state_that_was_outvoted()
    {
        LeaveOnlyTheWrongSnapshot();

        _cluster.Adjusts = settings => settings with { OnDivergence = DivergenceAction.Report };
        Restart(_wrong);

        Assert.True(HasFlaw(_third));
        Assert.Equal(0, _wrong.Disk.Mark!.DivergedAt);
    }

    [Fact]
    public void A_verdict_outlasts_the_removal_and_the_restart_of_its_witnesses()
    {
        Spoil(_wrong);
        _third.Crash();
        _cluster.Ask(_right, new ChangeMembership(
            [.. _cluster.First.Members.Values.Where(member => member.Node != _third.Id)], [_right.Id, _wrong.Id]));
        _cluster.Run(Long);
        Assert.False(_wrong.Replica.Ledger.Configuration.IsMember(_third.Id));

        Restart(_right);

        Assert.All([_right, _wrong], node => Assert.Equal([_wrong.Id], node.Replica.Diverged));
        Assert.IsType<NoAnswer>(_cluster.Answers[_cluster.Ask(_wrong, GetBackup.Instance)]);
    }

    [Fact]
    public void A_copy_does_not_help_its_source_to_outvote_a_node_also_after_a_restart()
    {
        _third.Crash();
        Write();
        LeaveOnlyTheWrongSnapshot();
        Assert.True(HasFlaw(_third));           // no majority has seen the difference
        Restart(_third);

        Restart(_right);

        Assert.All(_cluster.All, node => Assert.Empty(node.Replica.Diverged));
    }

    [Fact]
    public void A_repair_keeps_its_files_until_a_sound_node_leads()
    {
        Spoil(_wrong);
        _right.Crash();
        _third.Do(driver => driver.DiscardState("a spec"));
        _cluster.Run(Long);
        Assert.False(_third.Disk.HasEmptySnapshot);
        Assert.True(_third.Replica.Lost.LacksState);

        Restart(_right);

        Assert.Equal(_right.AppliedIndex, _third.AppliedIndex);
    }

    [Fact]
    public void A_repair_that_has_begun_gets_no_log_from_an_outvoted_node()
    {
        Spoil(_wrong);
        _third.Do(driver => driver.DiscardState("a spec"));
        Assert.True(_cluster.RunUntil(() => _third.Disk.HasEmptySnapshot, Long));

        _right.Crash();
        _cluster.Run(Long);

        Assert.Equal((_wrong, 0), (_cluster.Leader, _third.AppliedIndex));
    }

    [Fact]
    public void A_reset_ends_the_verdict_and_the_node_becomes_a_witness_again()
    {
        Spoil(_wrong);
        _cluster.Ask(_wrong, new ResetState(_wrong.Id));
        _cluster.Run(Long);

        Spoil(_third);

        Assert.All(_cluster.All, node => Assert.Equal([_third.Id], node.Replica.Diverged));
    }

    [Fact]
    public void An_outvoted_state_is_put_aside_before_a_snapshot_replaces_it()
    {
        Spoil(_wrong);
        _wrong.TakeImage();
        Write();
        _wrong.Crash();
        Write();
        _right.TakeImage();
        _cluster.Run(Long);

        _cluster.Restart(_wrong);

        Assert.True(_cluster.RunUntil(() => _wrong.Disk.HasEmptySnapshot, Long));
        Assert.True(_cluster.RunUntil(() => _wrong.AppliedIndex == _right.AppliedIndex, Long));
        Assert.False(HasFlaw(_wrong));
    }

    private static bool HasFlaw(SimulatedNode node) =>
        RegisterMachine.UserAnswer(node.Machine.Query(new byte[] { 0, 0 })).Span[0] != 0;

    private void Spoil(SimulatedNode node)
    {
        node.Machine.Query(new byte[] { 0, 1 });
        _cluster.Run(Long);
    }

    private void LeaveOnlyTheWrongSnapshot()
    {
        Spoil(_wrong);
        _third.Crash();
        Write();
        _wrong.TakeImage();
        _cluster.Run(Long);
        _right.Crash();
        Restart(_third);
    }

    private void Restart(SimulatedNode node)
    {
        node.Crash();
        _cluster.Restart(node);
        _cluster.Run(Long);
    }

    private void Write()
    {
        for (var count = 0; count < 20; count++)
            _cluster.Ask(_right, new ClientCommand(new RegisterCommand(++_written, _written, 0, 0).ToBytes()));
        _cluster.Run(TimeSpan.FromSeconds(1));
    }

    /// <summary>A state of one byte that no command changes. A query sets its bits, as a faulty memory would.</summary>
    private sealed class Flaw : IUserMachine, IStateMachine, IHashedState, IMachineImage
    {
        private byte _bits;

        public ulong StateHash => _bits;

        public IStateMachine Create() => new Flaw();

        public ReadOnlyMemory<byte> Command(Random random) => default;

        public ReadOnlyMemory<byte> Query(Random random) => default;

        public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
        {
        }

        public string? Review(Exception? failure) => null;

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => new[] { _bits |= query.Span[0] };

        public IMachineImage Capture() => new Flaw { _bits = _bits };

        public void WriteTo(Stream target) => target.WriteByte(_bits);

        public void Restore(Stream image) => _bits = (byte)image.ReadByte();
    }
}
