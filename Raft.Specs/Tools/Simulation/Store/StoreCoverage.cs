using System.Collections.Concurrent;
using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using Raft.Host.Users;

namespace Raft.Specs.Tools.Simulation.Store;

/// <summary>What has happened in some runs. A limit that no run reaches is not tested.</summary>
internal sealed class StoreCoverage
{
    private readonly ConcurrentDictionary<string, bool> _seen = new(StringComparer.Ordinal);

    public ICollection<string> Seen => _seen.Keys;

    public void Count(string what) => _seen[what] = true;

    /// <summary>Records why the store refused a command.</summary>
    public void Count(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    {
        if (command.Span[0] != UserJson.Mark && !ContainerFrame.IsForLock(command))
        {
            var answer = KeyValueCodec.DecodeAnswer(result);
            Count(answer is KeyValueAnswer.Rejected rejected ? $"{rejected.Problem}" : answer.GetType().Name);
        }
    }
}
