using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>Effects that keep failing, beside new ones of the same type.</summary>
public sealed class EffectPlacesSpecs
{
    private const long Later = 1_000_000;

    private PendingWork _work = PendingWork.Empty;
    private long _emitted;

    [Fact]
    public void Retries_leave_half_of_the_places_to_new_effects()
    {
        var queue = AfterFailures(places: 16, failed: 160);
        Assert.Equal(8, queue.Take(_work, Later).Count);
        Assert.Equal(long.MaxValue, queue.DueMs);

        Emit(20);

        Assert.Equal(Enumerable.Repeat(1, 8), queue.Take(_work, Later).Select(attempt => attempt.Number));
    }

    [Fact]
    public void An_inherited_backlog_for_a_silent_receiver_delays_a_new_effect_by_one_timeout()
    {
        var queue = new EffectQueue(_ => 16);
        Emit(160);
        var hanging = queue.Take(_work, 0);
        Emit(1);
        Assert.Empty(queue.Take(_work, 10));

        hanging.ForEach(attempt => queue.Ended(attempt, "it has timed out", 30_000));

        Assert.Equal(
            [.. Enumerable.Range(17, 8), 161], queue.Take(_work, 30_000).Select(one => (int)one.Effect.Id.Index));
    }

    [Fact]
    public void Retries_and_new_effects_take_turns_in_a_single_place()
    {
        var queue = AfterFailures(places: 1, failed: 10);
        Emit(10);

        var numbers = new List<int>();
        while (numbers.Count < 4)
        {
            var attempt = queue.Take(_work, Later).Single();
            numbers.Add(attempt.Number);
            queue.Ended(attempt, null, Later);
        }

        Assert.Equal([2, 1, 2, 1], numbers);
    }

    private EffectQueue AfterFailures(int places, int failed)
    {
        var queue = new EffectQueue(_ => places);
        Emit(failed);
        while (queue.Take(_work, 0) is [_, ..] begun)
            begun.ForEach(attempt => queue.Ended(attempt, "it has timed out", 0));
        return queue;
    }

    private void Emit(int count)
    {
        for (var i = 0; i < count; i++)
            _work = _work.With(new PendingEffect(new EffectId(++_emitted, 0), new byte[1]));
    }
}
