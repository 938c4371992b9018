using System.Text;
using static Raft.Actors.Replicated.ContainerCommand;

namespace Raft.Actors.Replicated;

/// <summary>A change of a container, from <see cref="ContainerChanges"/>. Keys and values are JSON.</summary>
/// <param name="Index">The position in the log of the command that made it.</param>
public abstract record ContainerChange(long Index)
{
    /// <summary>A value, or a key of a dictionary or a set, was written.</summary>
    /// <param name="Name">The container's name.</param>
    /// <param name="Index">The position of the write in the log.</param>
    /// <param name="Key">The key, or null for a value or a counter.</param>
    /// <param name="Value">The new value.</param>
    public sealed record Written(string Name, long Index, string? Key, string Value) : ContainerChange(Index);

    /// <summary>A value or a key was removed, or all items of a container. It may have expired.</summary>
    /// <param name="Name">The container's name.</param>
    /// <param name="Index">The position in the log of the command that removed it.</param>
    /// <param name="Key">The key, or null if the container is empty now.</param>
    public sealed record Removed(string Name, long Index, string? Key) : ContainerChange(Index);

    /// <summary>Items of a list or a queue were added, replaced or removed.</summary>
    /// <param name="Name">The container's name.</param>
    /// <param name="Index">The position of the write in the log.</param>
    public sealed record ListChanged(string Name, long Index) : ContainerChange(Index);

    /// <summary>
    /// There may be other changes up to a position that are not reported. Read the container now. Each watch begins
    /// with this.
    /// </summary>
    /// <param name="Index">The position.</param>
    public sealed record Missed(long Index) : ContainerChange(Index);

    /// <summary>The changes of a command, which follow from its answer. Locks have none.</summary>
    internal static IEnumerable<ContainerChange> Of(ContainerCommand command, ContainerFrame answer, long index) =>
        answer is not { Op: ContainerOp.Done, Numbers: [1, ..] } ? [] : command switch
        {
            SetValue set => [new Written(set.Name, index, null, Text(set.Value))],
            SetValueIf set => [new Written(set.Name, index, null, Text(set.Value))],
            AddToValue add => [new Written(add.Name, index, null, Text(answer.Blobs[0]))],
            SetKeys set => set.Pairs.Chunk(2).Select(
                ContainerChange (pair) => new Written(set.Name, index, Text(pair[0]), Text(pair[1]))),
            AddKey add => [new Written(add.Name, index, Text(add.Key), Text(add.Value))],
            RemoveKey remove => [new Removed(remove.Name, index, Text(remove.Key))],
            DeleteValue or Clear => [new Removed(command.Name, index, null)],
            Append or Replace or RemoveAt => [new ListChanged(command.Name, index)],
            _ => [],
        };

    internal static string Text(ReadOnlyMemory<byte> json) => Encoding.UTF8.GetString(json.Span);
}
