using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// What a handler can do to records. It follows the program's methods, and the objects and delegates in the fields that
/// those read. If it meets code that it cannot follow, the handler can do anything.
/// </summary>
internal sealed class HandlerCode
{
    private const int MostSteps = 100_000;
    private const string Clone = "<Clone>$";

    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Prefixes of the methods with which .NET runs or creates what the code does not name.</summary>
    private static readonly string[] Reflective =
    [
        "Invoke", "DynamicInvoke", "SetValue", "CreateInstance", "CreateDelegate", "Compile", "Deserialize",
        "MemberwiseClone", "GetService", "GetRequiredService",
    ];

    private readonly HashSet<MemberInfo> _followed = [], _changed = [];
    private readonly HashSet<Type> _created = [], _cloned = [];
    private readonly HashSet<object> _held = new(ReferenceEqualityComparer.Instance);
    private readonly Queue<Action> _open = [];
    private readonly bool _hasMissed;
    private bool _isUnknown;

    /// <param name="handler">The handler, or null if it is not known.</param>
    /// <param name="hasMissed">Whether it has looked for a row that does not exist.</param>
    public HandlerCode(Delegate? handler, bool hasMissed)
    {
        _hasMissed = hasMissed;
        try
        {
            Hold(handler);
            for (var left = MostSteps; left > 0 && !_isUnknown && _open.TryDequeue(out var step); left--)
                step();
            _isUnknown |= handler is null || _open.Count > 0;
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            _isUnknown = true;                  // a call into a missing assembly
        }
    }

    /// <summary>The records of a type that it has without reading or creating them.</summary>
    public IEnumerable<object> Constants(Type record) => _held.Where(record.IsInstanceOfType)
        .Concat(record.IsValueType ? [RuntimeHelpers.GetUninitializedObject(record)] : []);

    public bool MayCreate(Type record) => _isUnknown || _created.Contains(record);

    /// <summary>The fields that each copy of a record keeps, or null if the handler makes no copy.</summary>
    public FieldInfo[]? KeptOf(Type record) =>
        _isUnknown ? []
        : !record.IsValueType && !_cloned.Any(record.IsAssignableTo) ? null
        : record.GetConstructor(Own, [record]) is { } copier && !IsGenerated(copier) ? []
        : [.. FieldsOf(record).Where(field => !_changed.Any(field.HasSameMetadataDefinitionAs))];

    // The mutants compile the library and the programs of its specs into one assembly, so only the namespace tells.
    private static bool IsOfProgram(Type type) => !ValueComparer.IsOfDotNet(type)
        && type.Namespace?.StartsWith("Microsoft.", StringComparison.Ordinal) != true
        && (type.Assembly != typeof(HandlerCode).Assembly
            || type.Namespace?.StartsWith("Raft.Actors", StringComparison.Ordinal) != true);

    private static bool IsGenerated(MethodBase method) => method.IsDefined(typeof(CompilerGeneratedAttribute));

    private static IEnumerable<Type> WithBases(Type? type) => type is null ? [] : WithBases(type.BaseType).Append(type);

    private static IEnumerable<FieldInfo> FieldsOf(Type type) => WithBases(type).SelectMany(one => one.GetFields(Own));

    private void Read(MethodBase method)
    {
        foreach (var (code, token, _) in _hasMissed ? Instructions.In(method) : MissBlocks.Without(method))
        {
            _isUnknown |= code == OpCodes.Calli;
            if (code.OperandType is not (OperandType.InlineMethod or OperandType.InlineField))
                continue;
            var member = method.Module.ResolveMember(
                token, method.DeclaringType!.GetGenericArguments(),
                method.IsGenericMethod ? method.GetGenericArguments() : null)!;
            if (member is not FieldInfo field)
                Call((MethodBase)member);
            else if (code != OpCodes.Stfld)
                Follow(field, () => Load(field));
            if ((code == OpCodes.Stfld && !(method.IsConstructor && method.DeclaringType == member.DeclaringType))
                || (code == OpCodes.Ldflda && member is FieldInfo { IsInitOnly: false }))
                _changed.Add(member);
        }
    }

    private void Call(MethodBase method)
    {
        if (method.DeclaringType is not { } type)
            _isUnknown = true;
        else if (!IsOfProgram(type))
            _isUnknown |= !type.IsSubclassOf(typeof(Delegate))
                && Reflective.Any(name => method.Name.StartsWith(name, StringComparison.Ordinal));
        else if (method.Name == Clone)
            _cloned.Add(type);
        else
        {
            _isUnknown |= method.IsAbstract
                || (method is { IsVirtual: true, IsFinal: false } && !type.IsSealed && !IsGenerated(method));
            Follow(method, () => Read(method));
            if (method.IsConstructor && _created.Add(type))
                FollowOverrides(type);
        }
    }

    /// <summary>.NET may call those, as it does in an iterator or a comparer.</summary>
    private void FollowOverrides(Type type)
    {
        foreach (var method in WithBases(type).Where(IsOfProgram).SelectMany(one => one.GetMethods(Own))
            .Where(method => method is { IsVirtual: true, Name: not Clone } && !IsGenerated(method)))
            Follow(method, () => Read(method));
    }

    private void Follow(MemberInfo member, Action step)
    {
        if (IsOfProgram(member.DeclaringType!) && _followed.Add(member))
            _open.Enqueue(step);
    }

    private void Load(FieldInfo field)
    {
        List<object?> owners = field.IsStatic ? [null] : [.. _held.Where(field.DeclaringType!.IsInstanceOfType)];
        owners.ForEach(owner => Hold(field.GetValue(owner)));
    }

    private void Hold(object? value)
    {
        if (value is not (null or string or Enum) && !value.GetType().IsPrimitive && _held.Add(value))
            _open.Enqueue(() => Enter(value));
    }

    private void Enter(object value)
    {
        var type = value.GetType();
        foreach (var one in (value as Delegate)?.GetInvocationList() ?? [])
        {
            Call(one.Method);
            Hold(one.Target);
        }

        foreach (var item in value is Array items && !type.GetElementType()!.IsPrimitive ? items : Array.Empty<int>())
            Hold(item);

        // A closure has the variables of other handlers too. In .NET, only generic types hold those of the program.
        var isWhole = IsOfProgram(type)
            ? type.IsValueType || type.GetMethod(Clone, Own) is not null
            : type.IsGenericType;
        foreach (var field in FieldsOf(type).Where(field =>
            value is not Delegate && (isWhole || _followed.Any(field.HasSameMetadataDefinitionAs))))
            Hold(field.GetValue(value));
        FollowOverrides(type);
    }
}
