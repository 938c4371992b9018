using Akka.Actor;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>The messages of a typed machine, for an actor that does not know its types.</summary>
internal abstract class TypedRequests
{
    /// <summary>The requests of a machine, for any client. The function does not keep the machine.</summary>
    public static Func<RaftClient, TypedRequests> Of(IObjectMachine machine, ActorSystem system)
    {
        var json = machine.Bytes.Json;
        return machine is ITypedMachine typed
            ? typed.Accept(new Factory(system, json))
            : client => new MachineRequests(
                new MachineClient(() => Task.FromResult(ClientRoute.To(() => client)), null, json));
    }

    /// <summary>The command or the query in an envelope, or else the message itself.</summary>
    public static object ContentOf(object message) =>
        (message as TypedCommand)?.Command ?? (message as TypedQuery)?.Query ?? message;

    /// <summary>Puts a command or a query into its envelope. Otherwise returns null and the reason.</summary>
    public abstract object? Wrap(object message, out string problem);

    /// <summary>Sends a request of <see cref="Wrap"/>. The result is the response for its sender.</summary>
    public abstract Task<object> Send(object request, TimeSpan timeout);

    /// <summary>The response to a request of <see cref="Wrap"/> that was not sent.</summary>
    public object NotSent(object request, string reason, bool isBusy) => isBusy
        ? Without(request, new CommandAnswer.Busy(reason), new ReadAnswer.Busy(reason))
        : Without(request, new CommandAnswer.NotCommitted(reason), new ReadAnswer.Unavailable(reason));

    /// <summary>The response to a request of <see cref="Wrap"/> whose outcome is not known.</summary>
    public object Abandoned(object request, string reason) =>
        Without(request, new CommandAnswer.Unknown(reason), new ReadAnswer.Unavailable(reason));

    // The sender can be remote, and Akka's JSON reads an array but not each kind of list.
    protected static TypedAnswer<T> ResponseTo<T>(object command, TypedAnswer<T> answer) =>
        answer.Outcome is CommandAnswer.NeedsUpgrade old
            ? answer with { Request = command, Outcome = old with { Nodes = old.Nodes.ToArray() } }
            : answer with { Request = command };

    /// <summary>The response without a value, for a command or for a query.</summary>
    protected abstract object Without(object request, CommandAnswer command, ReadAnswer query);

    private sealed class Factory(ActorSystem system, System.Text.Json.JsonSerializerOptions? json)
        : ITypedMachine.IVisitor<Func<RaftClient, TypedRequests>>
    {
        public Func<RaftClient, TypedRequests> Visit<TCommand, TQuery, TAnswer>()
            where TCommand : notnull
            where TQuery : notnull
            where TAnswer : notnull =>
            client => new TypedRequests<TCommand, TQuery, TAnswer>(new(client, system) { Json = json });
    }
}

/// <summary>The messages of a machine with these types.</summary>
internal sealed class TypedRequests<TCommand, TQuery, TAnswer>(TypedClient<TCommand, TQuery, TAnswer> client)
    : TypedRequests
    where TCommand : notnull
    where TQuery : notnull
    where TAnswer : notnull
{
    public override object? Wrap(object message, out string problem)
    {
        var name = ContentOf(message).GetType().Name;
        object? request = message switch
        {
            TypedCommand { Command: TCommand } or TypedQuery { Query: TQuery } => message,
            TypedCommand or TypedQuery or (TCommand and TQuery) => null,
            TCommand => new TypedCommand(message),
            TQuery => new TypedQuery(message, ReadConsistency.Linearizable),
            _ => null,
        };
        problem = request is not null ? ""
            : message is TCommand and TQuery
                ? $"a {name} is both a command and a query: send it in a TypedCommand or a TypedQuery"
                : $"the group accepts a {typeof(TCommand).Name} as a command and a {typeof(TQuery).Name} as a query, "
                    + $"and not this {name}";
        return request;
    }

    public override async Task<object> Send(object request, TimeSpan timeout)
    {
        if (request is TypedQuery read)
        {
            var options = new ClientRead(default, read.Consistency) { MinIndex = read.MinIndex };
            var found = await client.Read((TQuery)read.Query, options, timeout, default).ConfigureAwait(false);
            return found with { Request = read.Query };
        }

        var command = ((TypedCommand)request).Command;
        return ResponseTo(command, await client.Execute((TCommand)command, timeout).ConfigureAwait(false));
    }

    protected override object Without(object request, CommandAnswer command, ReadAnswer query) =>
        request is TypedQuery read
            ? new TypedReadAnswer<TAnswer>(query, default) { Request = read.Query }
            : new TypedAnswer<TAnswer>(command, default) { Request = ((TypedCommand)request).Command };
}
