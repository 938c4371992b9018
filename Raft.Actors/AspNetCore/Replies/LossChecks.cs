using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>
/// Turns the cases in which System.Text.Json silently drops a stored value into errors. Storage sets fields directly,
/// but a request must not get past a type's constructor or private accessors in that way.
/// </summary>
internal static class LossChecks
{
    public static void AddTo(JsonTypeInfo contract)
    {
        var (type, name) = (contract.Type, TypeNames.Show(contract.Type));
        if (type.IsAbstract || ValueComparer.IsOfDotNet(type))
            return;
        if (contract.Properties.Count == 0 && StorableTypes.FieldsOf(type).Any())
            contract.OnSerializing += _ => throw new InvalidOperationException(
                $"{name} has no public data, so it would be written as {{}}. Give it a [JsonConverter], or add its "
                + "converter to ASP.NET Core's JSON options too");
        if (!StorableTypes.IsRecord(type))
            return;
        foreach (var member in contract.Properties)
        {
            if (member is not { Set: null, AssociatedParameter: null, Get: { } get, AttributeProvider: MemberInfo own }
                || StoredRecord.Of(type).Find(member) is null)
                continue;

            // A client may send back a value that the constructor derives from the others.
            member.Set = (owner, sent) =>
            {
                if (!Equals(get(owner), sent) && !ValueComparer.AreIdentical(get(owner), sent))
                    throw new JsonException(
                        $"{name}.{own.Name} cannot be set, so its value would be lost. Give it a public init, or mark "
                        + "the constructor that takes it with [JsonConstructor]");
            };
        }
    }
}
