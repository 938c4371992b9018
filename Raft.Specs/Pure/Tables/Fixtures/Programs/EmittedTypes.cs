using System.Reflection;
using System.Reflection.Emit;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>Builds the types of one release at runtime, as the compiler would build positional records.</summary>
internal sealed class EmittedTypes
{
    /// <summary>The method that <c>with</c> calls. It is also the sign of a record.</summary>
    private const string Clone = "<Clone>$";

    private const MethodAttributes Public = MethodAttributes.Public | MethodAttributes.HideBySig;

    private readonly ModuleBuilder _module = AssemblyBuilder
        .DefineDynamicAssembly(new($"Release{Guid.NewGuid():N}"), AssemblyBuilderAccess.Run).DefineDynamicModule("All");

    private int _count;

    public static CustomAttributeBuilder Mark<T>(object[] values, params (string Name, object? Value)[] named) => new(
        typeof(T).GetConstructors().First(one => one.GetParameters().Length == values.Length), values,
        [.. named.Select(one => typeof(T).GetProperty(one.Name)!)], [.. named.Select(one => one.Value)]);

    public Type Of(Part part) => part.Kind switch
    {
        PartKind.Int => typeof(int),
        PartKind.Long => typeof(long),
        PartKind.NullableInt or PartKind.Owner => typeof(int?),
        PartKind.Text or PartKind.Sentence => typeof(string),
        PartKind.Tags => typeof(RaftList<string>),
        PartKind.Money => typeof(decimal),
        PartKind.Time => typeof(DateTimeOffset),
        PartKind.Utc => typeof(DateTime),
        PartKind.Stage => EnumOf(part),
        PartKind.Record => Record(part),
        PartKind.List => typeof(RaftList<>).MakeGenericType(Record(part)),
        _ => FamilyOf(part),
    };

    /// <param name="plan">The record.</param>
    /// <param name="name">Its <c>[RaftType]</c>, or null.</param>
    /// <param name="above">Its base type or its interface, or null.</param>
    /// <param name="known">The types of some properties, by their names.</param>
    /// <param name="once">An attribute for its first property, or null.</param>
    public Type Record(
        Part plan, string? name = null, Type? above = null, Dictionary<string, Type>? known = null,
        CustomAttributeBuilder? once = null)
    {
        var parent = above is { IsInterface: false } ? above : typeof(object);
        var type = Begin(TypeAttributes.Sealed, parent);
        if (above is { IsInterface: true })
            type.AddInterfaceImplementation(above);
        if (name is not null)
            type.SetCustomAttribute(Mark<RaftTypeAttribute>([name]));
        foreach (var search in plan.Searches)
            type.SetCustomAttribute(search.MarkOn(plan));
        var parts = plan.Parts.OrderBy(part => part.Default is not null).ToList();
        var types = parts.Select(part => known?.GetValueOrDefault(part.Name) ?? Of(part)).ToArray();
        var constructor = type.DefineConstructor(Public, CallingConventions.Standard, types);
        var code = constructor.GetILGenerator();
        foreach (var (at, part) in parts.Index())
        {
            var optional = part.Default is null ? 0 : ParameterAttributes.Optional | ParameterAttributes.HasDefault;
            var parameter = constructor.DefineParameter(at + 1, optional, part.CodeName);
            if (part.Default is { } json)
                parameter.SetConstant(JsonSerializer.Deserialize(json, types[at]));
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldarg_S, (byte)(at + 1));
            code.Emit(OpCodes.Stfld, Property(type, part, types[at], at == 0 ? once : null));
        }

        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Call, parent.GetConstructor([])!);
        code.Emit(OpCodes.Ret);
        if (plan.HasOwnEquals)
        {
            code = type.DefineMethod(nameof(Equals), Public | MethodAttributes.Virtual, typeof(bool), [typeof(object)])
                .GetILGenerator();
            code.Emit(OpCodes.Ldc_I4_1);
            code.Emit(OpCodes.Ret);
        }

        return type.CreateType();
    }

    /// <summary>
    /// A handler whose code has a <c>with</c> expression:
    /// <c>(body, command) => body(command, (row, text) => row with { Property = text })</c>.
    /// </summary>
    public MethodInfo HandlerWith(Type row, Part property)
    {
        const MethodAttributes Static = Public | MethodAttributes.Static;
        var (type, function) = (_module.DefineType("Handlers"), typeof(Func<object, string, object>));
        var with = type.DefineMethod("With", Static, typeof(object), [typeof(object), typeof(string)]);
        var code = with.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Callvirt, row.GetMethod(Clone)!);
        code.Emit(OpCodes.Dup);
        code.Emit(OpCodes.Ldarg_1);
        code.Emit(OpCodes.Callvirt, row.GetMethod($"set_{property.CodeName}")!);
        code.Emit(OpCodes.Ret);

        var body = typeof(Func<object, Func<object, string, object>, bool>);
        code = type.DefineMethod("Handle", Static, typeof(bool), [body, typeof(object)]).GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldarg_1);
        code.Emit(OpCodes.Ldnull);
        code.Emit(OpCodes.Ldftn, with);
        code.Emit(OpCodes.Newobj, function.GetConstructors()[0]);
        code.Emit(OpCodes.Callvirt, body.GetMethod("Invoke")!);
        code.Emit(OpCodes.Ret);
        return type.CreateType().GetMethod("Handle")!;
    }

    private static FieldBuilder Property(TypeBuilder owner, Part part, Type type, CustomAttributeBuilder? mark)
    {
        var field = owner.DefineField(
            $"<{part.CodeName}>k__BackingField", type, FieldAttributes.Private | FieldAttributes.InitOnly);
        var property = owner.DefineProperty(part.CodeName, PropertyAttributes.None, type, null);
        var getter = owner.DefineMethod($"get_{part.CodeName}", Public | MethodAttributes.SpecialName, type, []);
        var code = getter.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldfld, field);
        code.Emit(OpCodes.Ret);
        property.SetGetMethod(getter);
        code = owner.DefineMethod($"set_{part.CodeName}", Public, typeof(void), [type]).GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldarg_1);
        code.Emit(OpCodes.Stfld, field);
        code.Emit(OpCodes.Ret);
        if (part.CodeName != part.Name)
            property.SetCustomAttribute(Mark<RaftRenamedAttribute>([part.Name]));
        if (part.IsIndexed)
            property.SetCustomAttribute(Mark<RaftIndexAttribute>([Array.Empty<string>()], ("Unique", part.IsUnique)));
        if (mark is not null)
            property.SetCustomAttribute(mark);
        return field;
    }

    private TypeBuilder Begin(TypeAttributes kind, Type parent)
    {
        var type = _module.DefineType($"Record{++_count}", TypeAttributes.Public | kind, parent);
        var code = type.DefineMethod(Clone, Public, typeof(object), []).GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(
            OpCodes.Call,
            typeof(object).GetMethod(nameof(MemberwiseClone), BindingFlags.NonPublic | BindingFlags.Instance)!);
        code.Emit(OpCodes.Ret);
        return type;
    }

    private Type FamilyOf(Part plan)
    {
        var builder = Begin(TypeAttributes.Abstract, typeof(object));
        builder.DefineDefaultConstructor(Public);
        var family = builder.CreateType();
        foreach (var subclass in plan.Parts)
            Record(subclass, subclass.Name, family);
        return family;
    }

    private TypeInfo EnumOf(Part plan)
    {
        var type = _module.DefineEnum($"Enum{++_count}", TypeAttributes.Public, typeof(int));
        foreach (var (number, member) in plan.Parts.Index())
            type.DefineLiteral(member.CodeName, number)
                .SetCustomAttribute(Mark<JsonStringEnumMemberNameAttribute>([member.Name]));
        return type.CreateTypeInfo();
    }
}
