using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Specs.Library.Node;

namespace Raft.Specs.Library.Replicated;

/// <summary>
/// Three nodes that replicate containers, in virtual time, and a typed client. The code of the client runs on the
/// thread pool. So virtual time passes only while a request of the client is at the cluster.
/// </summary>
internal sealed class SharedRaft : IDisposable
{
    // The client needs only microseconds between two requests. The rest is for a busy machine.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly BlockingCollection<ClientGateway.Submit?> _requests = [];

    public SharedRaft(int seed = 1)
    {
        Raft = new VirtualRaft(3, seed, machine: () => new ContainerMachine());
        Raft.ElectNode();
        Containers = NewClient();
    }

    public VirtualRaft Raft { get; }

    /// <summary>The typed client. Pass the tasks that its methods return to <see cref="Run"/>.</summary>
    public ReplicatedContainers Containers { get; }

    /// <summary>Creates another typed client.</summary>
    public ReplicatedContainers NewClient() =>
        new(new RaftClient(new Outbox(_requests, Raft[1].System), new TaskCompletionSource<string>().Task));

    /// <summary>Sends the requests of a call to the first running node until the call is complete.</summary>
    public T Run<T>(Task<T> call)
    {
        call.ContinueWith(_ => _requests.Add(null), TaskScheduler.Default);
        while (true)
        {
            Assert.True(_requests.TryTake(out var request, MaxWait), "the client neither asks nor answers");
            if (request is null)
                return call.GetAwaiter().GetResult();
            var node = Raft.Nodes.First(one => one.IsUp);
            request.Complete((ClientAnswer)Raft.Answer(node.Submit(request.Request, request.Timeout)));
        }
    }

    /// <summary>Executes a command that must be committed. Returns its value.</summary>
    public T? Do<T>(Task<TypedAnswer<T>> call)
    {
        var answer = Run(call);
        Assert.True(answer.IsCommitted, $"{answer.Outcome}");
        return answer.Value;
    }

    /// <summary>Executes a query that must be answered. Returns its value.</summary>
    public T? Ask<T>(Task<TypedReadAnswer<T>> call)
    {
        var answer = Run(call);
        Assert.True(answer.IsAnswered, $"{answer.Outcome}");
        return answer.Value;
    }

    public void Dispose() => Raft.Dispose();

    private sealed class Outbox(BlockingCollection<ClientGateway.Submit?> requests, ActorSystem system)
        : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "outbox";

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is ClientGateway.Submit submit)
                requests.Add(submit);
        }
    }
}
