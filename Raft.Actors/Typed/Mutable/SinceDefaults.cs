using System.IO.Compression;
using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// The defaults of the <see cref="SinceAttribute"/> members in the state and the commands of a mutable state machine.
/// With Akka's serialization, those of <see cref="AkkaDefaults"/> and the <see cref="MissingMembers"/> count too. The
/// machine has no successor that could change one, so each edit counts as a change of its data.
/// </summary>
internal sealed class SinceDefaults : IDescribedTypes
{
    // The description of a RaftMachine begins with another byte, and a group can move from one class to the other.
    private const byte Format = 0x82;

    // The paths repeat the names of their classes, so compression leaves a few bytes for each member.
    private const int MostBytes = 64 << 10, MostPlainBytes = 4 << 20;

    private readonly Dictionary<string, MemberDefault> _byStoredPath = [];
    private readonly HashSet<Type> _seen = [];
    private readonly TypedBytes _bytes;
    private readonly MissingMembers? _missing;
    private bool _isTooLarge;                   // the node warns of that for each revision

    private SinceDefaults(TypedBytes bytes, MissingMembers? missing) => (_bytes, _missing) = (bytes, missing);

    public int Revision => _isTooLarge ? -1 : _missing?.Revision ?? 0;

    private JsonFormat Json => _bytes.Format!;

    /// <summary>Returns null if there can be no such member.</summary>
    public static SinceDefaults? Of(TypedBytes bytes, Type state, Type command, MissingMembers? missing = null)
    {
        using var culture = InvariantScope.Begin();
        var defaults = new SinceDefaults(bytes, missing);
        if (bytes.HasJson)
        {
            defaults.Visit(state, "state");
            defaults.Visit(command, "command");
        }

        foreach (var (path, one) in bytes.Akka is { } akka ? AkkaDefaults.Of(akka, state, command) : [])
            defaults._byStoredPath[path] = one;
        return defaults._byStoredPath.Count == 0 && missing is null ? null : defaults;
    }

    public byte[]? DescribeTypes()
    {
        var to = new CompactWriter().Blob(_missing is null ? [] : _missing.Describe().Span);
        foreach (var (path, one) in _byStoredPath.Where(one => one.Value.IsUsed))
            to.Text(path).Text(one.Json);
        var packed = Pack(to.Written.Span);
        _isTooLarge = packed is null;
        return packed;
    }

    /// <summary>Returns null if the description is too large.</summary>
    public static byte[]? Pack(ReadOnlySpan<byte> plain)
    {
        var packed = new byte[Math.Min(MostBytes, BrotliEncoder.GetMaxCompressedLength(plain.Length))];
        return plain.Length <= MostPlainBytes && BrotliEncoder.TryCompress(plain, packed, out var length, 2, 22)
            ? new CompactWriter().Byte(Format).Number(plain.Length).Blob(packed.AsSpan(0, length)).Written.ToArray()
            : null;
    }

    /// <summary>Returns null for the description of another kind of machine.</summary>
    public static byte[]? Unpack(byte[] description)
    {
        var from = new CompactReader(description);
        if (from.Byte() != Format)
            return null;
        var plain = new byte[Math.Clamp(from.Number(), 0, MostPlainBytes)];
        return BrotliDecoder.TryDecompress(from.Blob().Span, plain, out _) ? plain : null;
    }

    public ITypeChanges ChangesSince(byte[] description) => new Changes(this, description);

    private string? EditSince(byte[] description)
    {
        if (Unpack(description) is not { } plain)
            return null;
        var from = new CompactReader(plain);
        var missing = from.Blob();
        while (!from.Complete && !from.Broken)
        {
            var (path, first) = (from.Text(), from.Text());
            if (_byStoredPath.GetValueOrDefault(path)?.EditSince(first) is { } edit)
                return edit;
        }

        return _missing?.EditSince(missing);
    }

    private void Visit(Type declared, string path)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        try
        {
            if (_seen.Add(type))
                VisitParts(type, path);
        }
        catch (Exception unusual) when (unusual is not OutOfMemoryException)
        {
            // Only a user's converter can write this type, and then it decides what is stored.
        }
    }

    private void VisitParts(Type type, string path)
    {
        var contract = Json.ContractOf(type);
        if (contract.KeyType is { } key)
            Visit(key, $"{path}[key]");
        if (contract.ElementType is { } item)
            Visit(item, $"{path}[]");
        else if (ValueComparer.IsOfDotNet(type) || StorableTypes.IsCollection(type))
        {
            // A converter hides the items of some collections, and the parts of a tuple.
            foreach (var (at, part) in type.GenericTypeArguments.Index())
                Visit(part, $"{path}<{at}>");
        }

        foreach (var subclass in contract.PolymorphismOptions?.DerivedTypes ?? [])
            Visit(subclass.DerivedType, $"{path}({subclass.TypeDiscriminator})");
        foreach (var member in contract.Properties.Where(one => one is { Get: not null, CustomConverter: null }))
        {
            if (JsonContracts.VersionOf(member) > 1 && DefaultOf(contract, member) is { } found)
                _byStoredPath[$"{path}.{member.Name}"] = found;
            Visit(member.PropertyType, $"{path}.{member.Name}");
        }
    }

    private MemberDefault? DefaultOf(JsonTypeInfo contract, JsonPropertyInfo member)
    {
        object? value;
        if (JsonContracts.ParameterOf(member) is { HasDefaultValue: true } parameter)
            value = JsonContracts.DefaultOf(parameter);
        else if (!JsonContracts.TryInitialValue(contract, member, out value))
            return null;
        try
        {
            var json = value is null || ValueComparer.IsDefaultArray(value)
                ? MemberDefault.Null
                : Encoding.UTF8.GetString(Json.WriteValue(value, member.PropertyType, refusesNull: false));
            return new($"{TypeNames.Show(contract.Type)}.{member.Name}", json, first =>
                Json.Read("", Encoding.UTF8.GetBytes(first), member.PropertyType).Value is { } earlier
                    ? ValueComparer.AreIdentical(earlier, value)
                    : !StorableTypes.IsAtom(value!.GetType()));
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;                        // a default is never stored, so a converter need not accept it
        }
    }

    /// <summary>The replay reads more commands, so the edits are complete only after it.</summary>
    private sealed class Changes(SinceDefaults now, byte[] description) : ITypeChanges
    {
        public string? Edits => now.EditSince(description);

        public string? Additions => null;

        public Func<bool> Capture(IEnumerable<ReadOnlyMemory<byte>> payloads) => () => true;
    }
}
