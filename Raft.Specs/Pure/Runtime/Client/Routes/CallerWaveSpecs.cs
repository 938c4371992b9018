using Raft.Actors.Client;

namespace Raft.Specs.Pure.Runtime.Client.Routes;

/// <summary>A list stands for the thread pool. Each caller that resumes calls again.</summary>
public sealed class CallerWaveSpecs
{
    private const int Many = CallerWaves.LeastCallers;

    private readonly List<Action> _pool = [];
    private readonly List<int> _messages = [];  // the number of calls in each
    private readonly CallerWaves _waves;
    private int _held;

    public CallerWaveSpecs() => _waves = new(mark => _pool.Add(() => _waves!.Passed(mark)), Send);

    [Fact]
    public void The_next_calls_of_callers_that_were_answered_together_share_a_message()
    {
        Answer(Many);
        _pool.ForEach(work => work());
        Call();

        Assert.Equal([Many, 1], _messages);
    }

    [Fact]
    public void A_few_callers_cost_no_marks()
    {
        Answer(Many - 1);

        Assert.Equal(Many - 1, _pool.Count);
    }

    [Fact]
    public void A_call_does_not_wait_for_the_other_work_in_a_busy_pool()
    {
        Answer(Many);
        Call();

        Assert.Equal([1], _messages);
    }

    [Fact]
    public void A_wave_ends_although_an_answer_has_thrown()
    {
        Assert.Throws<InvalidOperationException>(() => _waves.Answer(Many, () => throw new InvalidOperationException()));
        _pool.ForEach(work => work());

        Assert.False(_waves.HoldsCalls);
    }

    [Fact]
    public void No_call_stays_behind_in_whatever_order_the_threads_run_several_waves()
    {
        foreach (var seed in Enumerable.Range(1, 200))
        {
            _pool.Clear();
            _messages.Clear();
            for (var wave = 0; wave < 3; wave++)
                Answer(Many);
            var order = _pool.ToArray();
            new Random(seed).Shuffle(order);
            Array.ForEach(order, work => work());

            Assert.Equal((seed, 3 * Many, false), (seed, _messages.Sum(), _waves.HoldsCalls));
        }
    }

    private void Answer(int callers) =>
        _waves.Answer(callers, () => _pool.AddRange(Enumerable.Repeat<Action>(Call, callers)));

    private void Call()
    {
        if (_waves.HoldsCalls)
            _held++;
        else
            _messages.Add(1);
    }

    private void Send()
    {
        if (_held > 0)
            _messages.Add(_held);
        _held = 0;
    }
}
