using System.Threading.Channels;
using Akka.Persistence.Query;
using Reactive.Streams;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>The end of a stream. It demands exactly what a spec takes.</summary>
internal sealed class SlowReader : ISubscriber<EventEnvelope>
{
    private readonly TaskCompletionSource<ISubscription> _subscription = new();
    private readonly Channel<EventEnvelope> _events = Channel.CreateUnbounded<EventEnvelope>();

    public Task Completed => _events.Reader.Completion.WaitAsync(Wait.Limit);

    public async Task Request(int count) => (await _subscription.Task).Request(count);

    public async Task<List<EventEnvelope>> Take(int count)
    {
        await Request(count);
        List<EventEnvelope> taken = [];
        while (taken.Count < count)
            taken.Add(await _events.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit));
        return taken;
    }

    public void OnSubscribe(ISubscription subscription) => _subscription.SetResult(subscription);

    public void OnNext(EventEnvelope element) => _events.Writer.TryWrite(element);

    public void OnError(Exception cause) => _events.Writer.Complete(cause);

    public void OnComplete() => _events.Writer.Complete();
}
