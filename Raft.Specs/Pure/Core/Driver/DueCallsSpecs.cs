using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>Compares the timer wheel of the calls with a simple list.</summary>
public sealed class DueCallsSpecs
{
    private readonly Random _random = new(1);
    private readonly DueCalls _wheel = new();
    private readonly List<(PendingCall Call, TimeSpan Due)> _waiting = [];
    private TimeSpan _now = TimeSpan.FromDays(3);
    private int _taken;

    [Fact]
    public void Each_call_is_due_once_and_at_most_25_ms_late_and_never_early()
    {
        for (var i = 0; i < 10_000; i++)
        {
            Change(i);
            _now += Ms(_random.Next(1000) == 0 ? _random.Next(100_000) : _random.NextDouble() * 10);
            if (_wheel.Next <= _now)
                Take();
            Assert.DoesNotContain(_waiting, w => w.Due <= _now - Ms(25));
        }

        Assert.True(_taken > 5000, $"only {_taken} calls were due");
    }

    /// <summary>Adds a call, changes one, or removes one. Some are due already.</summary>
    private void Change(int number)
    {
        var call = new PendingCall(number, GetStatus.Instance, _now, null);
        if (_random.Next(4) == 0 && _waiting.Count > 0)
        {
            var place = _random.Next(_waiting.Count);
            call = _waiting[place].Call;
            _waiting.RemoveAt(place);
        }

        if (_random.Next(10) == 0)
        {
            DueCalls.Remove(call);
            return;
        }

        var at = _now + Ms(_random.Next(3) == 0 ? _random.Next(60_000) : _random.Next(500) - 50);
        var due = at > _now ? at : _now;
        Assert.True(_wheel.Set(call, at) <= due + Ms(25));
        _waiting.Add((call, due));
    }

    private void Take()
    {
        var taken = new List<PendingCall>();
        _wheel.Take(_now, taken);
        _taken += taken.Count;
        foreach (var call in taken)
            Assert.Equal(1, _waiting.RemoveAll(w => w.Call == call && w.Due <= _now));
    }

    private static TimeSpan Ms(double ms) => TimeSpan.FromMilliseconds(ms);
}
