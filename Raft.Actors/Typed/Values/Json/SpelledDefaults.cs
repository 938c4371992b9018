namespace Raft.Actors.Machines;

/// <summary>
/// Tells which <c>[Since]</c> members have their default because the JSON spells it out, and not because it lacks them.
/// Only a release with another default writes that.
/// </summary>
internal static class SpelledDefaults
{
    [ThreadStatic]
    private static List<(Type Owner, string Name)>? _found;

    /// <summary>Wraps the setter of a member.</summary>
    public static Action<object, object?> Watch(Action<object, object?> set, string name, object? unset) =>
        (record, value) =>
        {
            set(record, value);
            if (_found is { } found && ValueComparer.AreIdentical(value, unset))
                found.Add((record.GetType(), name));
        };

    /// <summary>Reads an object. The list has such a member once for each record in it.</summary>
    public static (object? Value, List<(Type Owner, string Name)> Spelled) In(Func<object?> read)
    {
        var found = _found = [];
        try
        {
            return (read(), found);
        }
        finally
        {
            _found = null;
        }
    }
}
