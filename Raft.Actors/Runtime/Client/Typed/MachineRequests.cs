using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>The messages of a <see cref="RaftMachine{TState}"/>. Each has its own type of response.</summary>
internal sealed class MachineRequests(MachineClient client) : TypedRequests
{
    public override object? Wrap(object message, out string problem)
    {
        object? request = message switch
        {
            TypedCommand { Command: IAnyRaftCommand } => message,
            TypedQuery { Query: IRaftRequest and not IAnyRaftCommand } => message,
            IAnyRaftCommand => new TypedCommand(message),
            IRaftRequest => new TypedQuery(message, ReadConsistency.Linearizable),
            _ => null,
        };
        problem = request is null
            ? $"the group accepts an IRaftCommand and an IRaftQuery, and not this {ContentOf(message).GetType().Name}"
            : "";
        return request;
    }

    public override Task<object> Send(object request, TimeSpan timeout) =>
        ((IRaftRequest)ContentOf(request)).Accept(new Sending(client, request as TypedQuery, timeout));

    protected override object Without(object request, CommandAnswer command, ReadAnswer query) =>
        ((IRaftRequest)ContentOf(request)).Accept(new NoValue(command, query));

    private sealed class Sending(MachineClient client, TypedQuery? read, TimeSpan timeout)
        : IRequestVisitor<Task<object>>
    {
        public async Task<object> Visit<TReply>(IRaftCommand<TReply> command) =>
            ResponseTo(command, await client.TrySend(command, timeout, default).ConfigureAwait(false));

        public async Task<object> Visit<TReply>(IRaftQuery<TReply> query)
        {
            var options = new ClientRead(default, read!.Consistency) { MinIndex = read.MinIndex };
            var found = await client.TryRead(query, options, timeout, default).ConfigureAwait(false);
            return found with { Request = query };
        }
    }

    private sealed class NoValue(CommandAnswer ofCommand, ReadAnswer ofQuery) : IRequestVisitor<object>
    {
        public object Visit<TReply>(IRaftCommand<TReply> command) =>
            new TypedAnswer<TReply>(ofCommand, default) { Request = command };

        public object Visit<TReply>(IRaftQuery<TReply> query) =>
            new TypedReadAnswer<TReply>(ofQuery, default) { Request = query };
    }
}
