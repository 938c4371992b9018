using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Actors.Replicated;

/// <summary>
/// The write of a <see cref="ReplicatedValue{T}"/> in an entry of the log. The entry does not show whether a
/// conditional write had an effect. Changes of a <see cref="ReplicatedCounter"/> are not included, because the entry
/// does not have the new number.
/// </summary>
/// <param name="Name">The value's name.</param>
/// <param name="Json">The new value as JSON, or null if the value was deleted.</param>
internal sealed record ValueWrite(string Name, string? Json)
{
    /// <summary>Reads an entry.</summary>
    /// <param name="entry">An entry of a group whose state machine is a <see cref="ContainerMachine"/>.</param>
    /// <returns>The write, or null for any other entry.</returns>
    public static ValueWrite? Of(LogEntry entry) =>
        entry.Kind == EntryKind.Command && ContainerFrame.Read(entry.Payload, out _) is { } frame
            ? ContainerCommand.Of(frame) switch
            {
                ContainerCommand.SetValue set => new ValueWrite(set.Name, Encoding.UTF8.GetString(set.Value.Span)),
                ContainerCommand.SetValueIf set => new ValueWrite(set.Name, Encoding.UTF8.GetString(set.Value.Span)),
                ContainerCommand.DeleteValue delete => new ValueWrite(delete.Name, null),
                _ => null,
            }
            : null;
}
