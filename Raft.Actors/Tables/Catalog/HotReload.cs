using System.Collections.Immutable;

[assembly: System.Reflection.Metadata.MetadataUpdateHandler(typeof(Raft.Actors.Machines.HotReload))]

namespace Raft.Actors.Machines;

/// <summary>A process describes each stored type once, so it would not store a property that hot reload adds.</summary>
internal static class HotReload
{
    private static ImmutableHashSet<Type> _edited = [];

    /// <summary>.NET calls this by its name. Null means that any type may have changed.</summary>
    public static void UpdateApplication(Type[]? updatedTypes) =>
        ImmutableInterlocked.Update(ref _edited, known => known.Union(updatedTypes ?? [typeof(object)]));

    /// <exception cref="CommandFailedException">A stored type has been edited since the start.</exception>
    public static void Check(TableSchema schema)
    {
        if (!_edited.IsEmpty && schema.Root.Flatten().FirstOrDefault(part => IsEdited(part.Source)) is { } edited)
            throw TableFailure.NeedsUpgrade(
                $"hot reload has changed the stored type {edited.Source!.Name}. Restart the process");
    }

    private static bool IsEdited(Type? type) => type is not null
        && (_edited.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type) || IsEdited(type.BaseType));
}
