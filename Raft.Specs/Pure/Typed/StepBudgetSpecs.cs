using Raft.Actors.Machines;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.Pure.Typed;

/// <summary>A leader keeps only as many rehearsed states as its budget allows.</summary>
public sealed class StepBudgetSpecs
{
    private readonly Queue<(CommandContext Context, Rehearsed Entry)> _uncommitted = new();
    private readonly LeadingMachine _leader;
    private long _runs, _lastIndex;

    public StepBudgetSpecs()
    {
        _leader = new(new Diary(text =>
        {
            _runs++;
            Buggy(text);
        }));
        _leader.Core.Records = true;
        _leader.Core.Budget = new(() => _runs * 100, () => 300);
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(10, 6)]
    public void It_runs_the_commands_beyond_the_budget_again_except_for_the_last(int batch, int again)
    {
        for (var round = 1; round <= 2; round++)
        {
            for (var count = 0; count < batch; count++)
                Rehearse(new Write("a"));
            while (_uncommitted.Count > 0)
                Commit();

            Assert.Equal(round * (batch + again), _runs);
            Assert.Same(_leader.Core.Ahead, _leader.Core.Last);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Replies_state_timers_and_effects_do_not_depend_on_what_is_kept(int seed)
    {
        var random = new Random(seed);
        for (var step = 0; step < 300; step++)
        {
            IAnyRaftCommand[] commands =
                [new Write($"{step}"), new Write("bad"), new Later($"{step}", 9), new Post("a")];
            if (_uncommitted.Count > random.Next(30))
                Commit();
            else
                Rehearse(commands[random.Next(commands.Length)]);
        }

        var follower = _leader.Replay(new Diary()).Last;
        Assert.Equal(follower.State, _leader.Core.Last.State);
        Assert.Equal(follower.PendingWork.Outline, _leader.Core.Last.PendingWork.Outline);
    }

    private void Rehearse(IAnyRaftCommand command)
    {
        var context = new CommandContext(++_lastIndex, 1);
        var entry = _leader.Core.Rehearse(context, _leader.Bytes(command), isInLog: false, _leader);
        _uncommitted.Enqueue((context, entry));
    }

    private void Commit()
    {
        var (context, entry) = _uncommitted.Dequeue();
        _leader.Log.Add((context, entry.Payload));
        Assert.Equal(entry.Failure, Record.Exception(() => _leader.Core.Apply(context, entry.Payload))?.Message);
        Assert.Equal(entry.Result.Span, _leader.Core.Last.ReplyBytes.Span);
    }
}
