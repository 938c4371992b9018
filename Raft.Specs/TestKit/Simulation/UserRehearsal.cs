using Raft.Actors.Machines;

namespace Raft.Testing.Simulation;

/// <summary>Rehearses the part of each <see cref="RegisterCommand"/> that the machine under test gets.</summary>
internal sealed class UserRehearsal(IRehearsal user) : IRehearsal
{
    public bool WritesResults => user.WritesResults;

    public void Begin() => user.Begin();

    public Rehearsed Rehearse(CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader)
    {
        if (RegisterCommand.Read(command.Span) is not { Key: >= 0 } set)
            return new Rehearsed(command, default, null, null);
        var own = user.Rehearse(context, command[RegisterCommand.Length..], isInLog, leader);
        return new Rehearsed(set.ToBytes(own.Payload.Span), own.Result, null, null);
    }
}
