using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// Remembers the records whose JSON has spelled out the default of a <c>[Since]</c> member. Only a release with
/// another default writes that, and such a value reads the same in both.
/// </summary>
internal static class StoredDefaults
{
    private static readonly ConditionalWeakTable<object, ImmutableList<string>> Members = [];

    /// <summary>Wraps the setter of a member. A struct is copied after reading, so it cannot be recognised.</summary>
    public static Action<object, object?> Watch(Action<object, object?> set, string member, object? unset) =>
        (record, value) =>
        {
            set(record, value);
            if (ValueComparer.AreIdentical(value, unset))
                Members.AddOrUpdate(record, Of(record).Add(member));
        };

    public static ImmutableList<string> Of(object record) => Members.TryGetValue(record, out var names) ? names : [];
}
