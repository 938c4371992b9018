using System.Buffers.Binary;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// Adds the leader's time of day to some commands of the registers, as a RaftMachine does. So these commands need the
/// feature level of the library, and only the rehearsal shows it.
/// </summary>
internal sealed class RegisterStamps : IRehearsal
{
    private const int Length = RegisterCommand.Length + sizeof(long);

    /// <summary>Checks a committed entry. Only a single voter may believe a clock that is far ahead.</summary>
    public static void Check(LogEntry entry, ClusterConfiguration? members, DateTimeOffset now)
    {
        if (entry is not { Kind: EntryKind.Command, Payload.Length: Length })
            return;
        if (members is not { LibraryLevel: >= FeatureLevel.Stamps })
            throw new CheckFailed($"{entry} has a time of day, but the log lacks the library's level for it");
        var utcMs = BinaryPrimitives.ReadInt64LittleEndian(entry.Payload.Span[RegisterCommand.Length..]);
        if (utcMs > now.ToUnixTimeMilliseconds() && members.Voters.Count > 1)
            throw new CheckFailed($"{entry} has the time of a clock that is ahead of the majority");
    }

    public void Begin()
    {
    }

    public Rehearsed Rehearse(CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader)
    {
        if (!isInLog && RegisterCommand.Read(command.Span) is { Key: >= 0 } set && set.Operation % 6 == 3)
            command = set.ToBytes(BitConverter.GetBytes(leader!.UtcMs() ?? 0));
        return new Rehearsed(command, default, null, null);
    }
}
