using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Reads a record whose members are all a <see cref="JsonAtom"/>, as those of most commands are. It uses the record's
/// contract, and accepts only all members in their written order. The serializer judges any other JSON.
/// </summary>
internal sealed class FlatRecord(Func<object> create, FlatRecord.Member[] members)
{
    /// <summary>Returns null if a contract of <see cref="FieldContracts"/> needs the serializer.</summary>
    public static FlatRecord? Of(JsonTypeInfo contract)
    {
        if (!JsonContracts.HasMembers(contract) || contract.CreateObject is not { } create || contract is not
            { PolymorphismOptions: null, NumberHandling: null, OnDeserializing: null, OnDeserialized: null })
            return null;
        var members = new List<Member>();
        foreach (var member in contract.Properties)
        {
            if (member is not { CustomConverter: null, NumberHandling: null, Set: { } set }
                || JsonAtom.Of(contract.Options.GetTypeInfo(member.PropertyType)) is not { } atom)
                return null;
            members.Add(new Member(Encoding.UTF8.GetBytes(member.Name), atom, set));
        }

        return new FlatRecord(create, [.. members]);
    }

    /// <summary>Returns null if the JSON has any other form.</summary>
    public object? Read(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json);
            if (Next(ref reader) != JsonTokenType.StartObject)
                return null;
            var record = create();
            foreach (var (name, atom, set) in members)
            {
                if (Next(ref reader) != JsonTokenType.PropertyName || !reader.ValueTextEquals(name)
                    || Next(ref reader) == JsonTokenType.Null)
                    return null;
                set(record, atom.Read(ref reader));
            }

            return Next(ref reader) == JsonTokenType.EndObject && reader.BytesConsumed == json.Length ? record : null;
        }
        catch (Exception other) when (other is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static JsonTokenType Next(ref Utf8JsonReader reader) =>
        reader.Read() ? reader.TokenType : JsonTokenType.None;

    internal readonly record struct Member(byte[] Name, JsonAtom Atom, Action<object, object?> Set);
}
