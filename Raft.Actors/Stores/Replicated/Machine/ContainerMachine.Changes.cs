namespace Raft.Actors.Replicated;

// Reports changes to the watchers on this node.
public sealed partial class ContainerMachine
{
    private readonly List<(string Name, ContainerChange Change)> _changes = [];
    private long _index;

    /// <summary>Gets the changes of the containers on this node, or null.</summary>
    public ContainerChanges? Changes { get; init; }

    private void ReportRemoval(string name, string? key)
    {
        if (Changes is not null)
            _changes.Add((name, new ContainerChange.Removed(name, _index, key)));
    }

    private void Report(ContainerCommand command, ContainerFrame answer)
    {
        if (Changes is not null)
            _changes.AddRange(ContainerChange.Of(command, answer, _index).Select(change => (command.Name, change)));
    }

    private void Publish()
    {
        Changes?.Publish(_index, _changes);
        _changes.Clear();
    }
}
