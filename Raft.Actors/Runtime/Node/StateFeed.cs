using Raft.Actors.Machines;
using Raft.Actors.Timing;

namespace Raft.Actors.Node;

/// <summary>
/// Passes the steps of a <see cref="RaftMachine"/> to readers, which take them at their own pace. The node
/// never waits: a reader that is too far behind continues with the present state.
/// </summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "The source has no timer.")]
internal sealed class StateFeed(TimeProvider time)
{
    /// <summary>The most states that wait for one reader. Only their bytes limit the changed rows of tables.</summary>
    public const int MaxChanges = 8192;

    private const long MaxBytes = 64L << 20;

    private static readonly TimeSpan Nap = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly Dictionary<Type, FeedConversion?> _conversions = [];
    private readonly TimeProvider _time = time;
    private readonly CancellationTokenSource _ending = new();
    private Reader[] _readers = [];
    private (long Index, IFeedStep? Step) _now;
    private Func<Type, Func<object, object>?>? _viewFor;
    private bool _hasEnded;

    /// <summary>Limits the states that wait for a reader. All readers share the same ones.</summary>
    public StepBudget Budget { get; set; } = StepBudget.Unlimited;

    /// <summary>Whether a reader has skipped changes because of the budget. Only the node's thread uses it.</summary>
    public bool HasExceededBudget { get; set; }

    /// <summary>Is cancelled when the feed ends.</summary>
    public CancellationToken Ending => _ending.Token;

    /// <summary>Whether the feed has ended although its node still runs.</summary>
    public bool IsClosed
    {
        get
        {
            lock (_gate)
                return _hasEnded && _now.Step is not null;
        }
    }

    /// <summary>Whether new readers get a state. Only the node's thread reads it.</summary>
    public bool HasState => _now.Step is not null;

    /// <summary>Why the readers of a successor did not get the latest state, or null.</summary>
    public Exception? ConversionFailure
    {
        get
        {
            lock (_gate)
                return _conversions.Values.FirstOrDefault(one => one?.Failure is not null)?.Failure;
        }
    }

    /// <summary>Adds a reader, which begins with the present state.</summary>
    /// <param name="machine">The class of the state machine whose state it expects.</param>
    public Reader Open(Type machine)
    {
        lock (_gate)
        {
            _readers = [.. _readers, new Reader(this, machine)];
            return _readers[^1];
        }
    }

    /// <summary>The node has a new step.</summary>
    /// <param name="index">Its position.</param>
    /// <param name="step">The step, or null while the node has no valid state.</param>
    /// <param name="follows">Whether only its command has changed the state since the last step.</param>
    /// <param name="viewFor">See <see cref="MachineVersions.ViewOf"/>. Null if no reader needs a conversion.</param>
    public void Publish(long index, IFeedStep? step, bool follows, Func<Type, Func<object, object>?>? viewFor = null)
    {
        lock (_gate)
        {
            // A node that starts again from its snapshot must not take its readers back in time.
            follows &= _now.Step is not null;
            _now = index < _now.Index ? (_now.Index, null) : (index, step);
            // Also after the end, no change may wait that is of another class than the view.
            foreach (var reader in _hasEnded && step is not null && viewFor == _viewFor ? [] : _readers)
                reader.Add(index, follows ? step : null);
            if (viewFor != _viewFor)
                _conversions.Clear();
            _viewFor = viewFor;
        }

        Array.ForEach(_readers, static reader => reader.Wake());
    }

    /// <summary>Ends each reader after the changes that wait for it now.</summary>
    public void Close()
    {
        lock (_gate)
            _hasEnded = true;
        Array.ForEach(_readers, static reader => reader.Wake());
        _time.CancelSoon(_ending);
    }

    /// <summary>The node has stopped.</summary>
    public void End()
    {
        Publish(0, null, follows: false);
        Close();
    }

    /// <summary>The conversion for the readers of a class, or null if they need none. Call it in the lock.</summary>
    private FeedConversion? ConversionFor(Type machine)
    {
        if (_viewFor is null)
            return null;
        if (!_conversions.TryGetValue(machine, out var shared))
            _conversions[machine] = shared = _viewFor(machine) is { } convert ? new(convert, _time) : null;
        return shared;
    }

    /// <summary>
    /// A reader for a successor that is not active yet gets whole states from a <see cref="FeedConversion"/>, and skips
    /// those that cannot be converted.
    /// </summary>
    internal sealed class Reader(StateFeed feed, Type machine) : IDisposable
    {
        private readonly Queue<(long Index, IFeedStep Step)> _waiting = new();
        private TaskCompletionSource<bool>? _more;
        private long _allocatedBytes;
        private long _bytes;
        private bool _needsState = true;
        private long _least = feed._now.Index;  // the lowest position of the next converted state

        /// <summary>Whether <see cref="EndIf"/> has ended this reader, while its feed goes on.</summary>
        public bool WasEnded { get; private set; }

        private bool HasEnded => feed._hasEnded || WasEnded;

        /// <summary>Waits for the next change. Returns null if the feed has ended.</summary>
        public async ValueTask<RaftChange<TState>?> Next<TState>(CancellationToken cancel)
        {
            while (true)
            {
                cancel.ThrowIfCancellationRequested();
                Task? more = null;
                FeedConversion? conversion;
                RaftChange<object>? change = null;
                lock (feed._gate)
                {
                    conversion = feed.ConversionFor(machine);
                    if (!HasEnded && conversion?.Delays(_least) == true)
                        more = TakeNap();
                    else if ((change = Take(isWhole: conversion is not null)) is null && !HasEnded)
                        more = (_more = feed._time.NewSource<bool>()).Task;
                }

                if (more is not null)
                {
                    await more.WaitAsync(cancel).ConfigureAwait(false);
                    await feed._time.Resume();
                }
                else if (change is null)
                    return null;
                else if ((conversion is null ? change : Convert(change, conversion)) is { } next)
                    return new(next.Index, (TState)next.State, next.Command, next.Reply);
            }
        }

        public void Dispose()
        {
            lock (feed._gate)
            {
                feed._readers = Array.FindAll(feed._readers, other => other != this);
                if (feed._readers.Length == 0)
                    feed._conversions.Clear();
            }
        }

        public void EndIf(bool ends)
        {
            if (!ends)
                return;
            lock (feed._gate)
                WasEnded = true;
            Wake();
        }

        public void Wake() => Interlocked.Exchange(ref _more, null)?.SetResult(true);

        public void Add(long index, IFeedStep? step)
        {
            var isOverBudget = step is not null && _allocatedBytes >= feed.Budget.MostBytes();
            if (isOverBudget)
                feed.HasExceededBudget = true;
            var isFull = _bytes >= MaxBytes || (_waiting.Count >= MaxChanges && step?.KeepsState != false);
            if (step is null || _needsState || isOverBudget || isFull)
            {
                _waiting.Clear();
                (_needsState, _bytes) = (true, 0);
                _allocatedBytes = 0;
                return;
            }

            _waiting.Enqueue((index, step));
            _bytes += step.Bytes;
            _allocatedBytes += step.AllocatedBytes;
        }

        private async Task TakeNap()
        {
            var over = feed._time.NewSource<bool>();
            using var timer = feed._time.CreateTimer(_ => over.SetResult(true), null, Nap, Timeout.InfiniteTimeSpan);
            await over.Task.ConfigureAwait(false);
        }

        private RaftChange<object>? Convert(RaftChange<object> present, FeedConversion conversion)
        {
            var (index, state) = conversion.Of(present, _least);
            _least = index + 1;
            lock (feed._gate)
            {
                // The shared state may be older or newer than the one that this reader has taken.
                if (index != present.Index && feed._conversions.ContainsValue(conversion))
                {
                    Add(0, null);
                    _needsState = index != feed._now.Index;
                }
            }

            return state is null ? null : new(index, state, null, null);
        }

        private RaftChange<object>? Take(bool isWhole)
        {
            if (isWhole && _waiting.Count > 0)
                Add(0, null);
            if (_needsState && feed._now is (var index, { } whole))
            {
                _needsState = false;
                return whole.ItemAt(index, follows: false);
            }

            if (!_waiting.TryDequeue(out var next))
                return null;
            _bytes -= next.Step.Bytes;
            _allocatedBytes -= next.Step.AllocatedBytes;
            return next.Step.ItemAt(next.Index, follows: true);
        }
    }
}
