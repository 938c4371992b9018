using System.Threading.Channels;
using Akka.Actor;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>The messages to an actor, in order.</summary>
internal sealed class MessageRecorder
{
    private readonly Channel<object> _received = Channel.CreateUnbounded<object>();

    public IActorRef Ref { get; set; } = ActorRefs.Nobody;

    public Props Props => Props.Create(() => new Keeper(_received.Writer));

    /// <summary>The next message.</summary>
    public async Task<object> Next(string because)
    {
        using var limit = new CancellationTokenSource(Timeouts.MaxWait);
        try
        {
            return await _received.Reader.ReadAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"no result after {Timeouts.MaxWait} {because}");
        }
    }

    /// <summary>The next message of this type. Skips all others.</summary>
    public async Task<T> NextOf<T>(string because, Func<T, bool>? wanted = null)
    {
        while (true)
        {
            if (await Next(because) is T found && (wanted is null || wanted(found)))
                return found;
        }
    }

    public async Task<object[]> Take(int count, string because)
    {
        var taken = new object[count];
        for (var i = 0; i < count; i++)
            taken[i] = await Next(because);
        return taken;
    }

    /// <summary>The messages so far, without a wait.</summary>
    public List<object> SoFar()
    {
        var found = new List<object>();
        while (_received.Reader.TryRead(out var received))
            found.Add(received);
        return found;
    }

    private sealed class Keeper(ChannelWriter<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.TryWrite(message);
    }
}
