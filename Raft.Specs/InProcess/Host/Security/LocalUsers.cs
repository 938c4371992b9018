using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The users of a cluster with one machine. The spec sets the clock.</summary>
internal sealed class LocalUsers : TimeProvider
{
    private readonly Lock _gate = new();
    private readonly Func<CommandContext, ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> _apply;
    private long _index;

    public LocalUsers()
    {
        View = new UserView(this) { IsComplete = true };
        _apply = new HostMachine(new KeyValueMachine(), View).Apply;
        Administration = new UserAdministration(
            View, (command, _, _) => Task.FromResult<CommandAnswer>(Execute(command)));
    }

    public UserView View { get; }

    public UserAdministration Administration { get; }

    /// <summary>The clock of the cluster and of this process.</summary>
    public long NowMs { get; set; }

    public override long TimestampFrequency => 1000;

    public override long GetTimestamp() => NowMs;

    /// <summary>Adds a user with rights such as <c>read /orders/</c>.</summary>
    public void Add(string name, string token, params string[] rights)
    {
        Do(new UserCommand.Add(name, Administration.HashToken(token, null)));
        foreach (var words in rights.Select(right => right.Split(' ', 2)))
            Do(new UserCommand.Allow(name, new(Enum.Parse<Raft.Host.Security.Right>(words[0], true), words[1])));
    }

    public UserOutcome Do(UserCommand command)
    {
        lock (_gate)
            return (UserOutcome)_apply(new(++_index, 1, NowMs), UserJson.Encode(command)).Span[0];
    }

    private CommandAnswer.Committed Execute(ReadOnlyMemory<byte> command)
    {
        lock (_gate)
            return new(++_index, 1, _apply(new(_index, 1, NowMs), command));
    }
}
