namespace Raft.Actors.Machines;

/// <summary>
/// Marks a property of a record. Each <see cref="RaftMap{TKey, TValue}"/> with such values then keeps an index of it,
/// for <c>map.Seek(loan =&gt; loan.Due)</c>. An item whose property is null is not in the index.
/// </summary>
/// <remarks>
/// The property must be stored and not computed, and have a type that can be a key. An index exists only in memory, so
/// any release can add or remove one.
/// </remarks>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Field)]
public sealed class RaftIndexAttribute : Attribute;
