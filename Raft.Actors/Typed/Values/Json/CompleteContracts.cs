using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// The contracts of a user's resolver, completed by <see cref="JsonContracts"/>. Generated code sets a missing
/// <c>init</c> property to zero and not to its initial value, so such a type is created by reflection.
/// </summary>
internal sealed class CompleteContracts(IJsonTypeInfoResolver? given) : IJsonTypeInfoResolver
{
    private readonly DefaultJsonTypeInfoResolver _reflection = new();

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        if ((given ?? _reflection).GetTypeInfo(type, options) is not { } contract)
            return null;
        JsonContracts.Complete(contract);
        return contract.Properties.Any(member => LosesDefault(contract, member)) ? Reflected(contract) : contract;
    }

    private static bool LosesDefault(JsonTypeInfo contract, JsonPropertyInfo member) =>
        member is { AssociatedParameter.IsMemberInitializer: true, IsRequired: false }
        && JsonContracts.TryInitialValue(contract, member, out var initial)
        && !Equals(initial, JsonContracts.ZeroOf(member.PropertyType));

    private static string? NameOf(JsonPropertyInfo member) => (member.AttributeProvider as MemberInfo)?.Name;

    private JsonTypeInfo Reflected(JsonTypeInfo generated)
    {
        var contract = _reflection.GetTypeInfo(generated.Type, generated.Options);
        JsonContracts.Complete(contract);
        foreach (var member in contract.Properties.ToList())
        {
            // The stored data has the members of the generated contract.
            if (generated.Properties.FirstOrDefault(one => NameOf(one) == NameOf(member)) is not { } own)
                contract.Properties.Remove(member);
            else
                (member.Name, member.CustomConverter, member.IsRequired) =
                    (own.Name, own.CustomConverter, own.IsRequired);
        }

        return contract;
    }
}
