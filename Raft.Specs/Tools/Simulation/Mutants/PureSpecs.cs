using System.Reflection;
using Xunit.Sdk;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>
/// The specs that are compiled together with the mutants, because they need no actors and no real time. They run here
/// without a test runner.
/// </summary>
internal static class PureSpecs
{
    /// <summary>Runs the specs.</summary>
    /// <param name="first">Those that run first: the name of a class, or the path of a file of the library.</param>
    /// <returns>The first spec that failed, and its message; null if none failed.</returns>
    public static string? FirstFailure(string first)
    {
        SpecRun.HasMutant = true;
        var types = typeof(PureSpecs).Assembly.GetTypes();
        var folders = first.Split('/').SkipWhile(folder => folder == "Raft.Actors").ToArray();
        var area = types.FirstOrDefault(type => type.Name == first)?.Namespace?.Split('.')
            ?? ["Raft", "Specs", "Pure", .. folders];
        return (from type in types
                from spec in type.GetMethods()
                where spec.IsDefined(typeof(FactAttribute))
                orderby type.Name == first descending, IsSlow(type, spec), SharedFolders(type, area) descending
                from arguments in ArgumentsOf(spec)
                select Failure(spec, arguments)).FirstOrDefault(failure => failure is not null);
    }

    // A trait is what keeps a spec out of the quick run.
    private static bool IsSlow(Type type, MethodInfo spec) => type.IsDefined(typeof(LargeDataAttribute))
        || type.IsDefined(typeof(TraitAttribute)) || spec.IsDefined(typeof(TraitAttribute));

    private static int SharedFolders(Type type, string[] area) =>
        area.Zip((type.Namespace ?? "").Split('.')).TakeWhile(both => both.First == both.Second).Count();

    // A row of one null comes as null.
    private static IEnumerable<object?[]> ArgumentsOf(MethodInfo spec) => spec.IsDefined(typeof(TheoryAttribute))
        ? spec.GetCustomAttributes<DataAttribute>().SelectMany(rows => rows.GetData(spec)).Select(row => row ?? [null])
        : [[]];

    // As xunit does, for example from the int of a literal to a byte.
    private static object? Converted(object? argument, ParameterInfo to) => to.ParameterType.IsPrimitive
        ? Convert.ChangeType(argument, to.ParameterType, System.Globalization.CultureInfo.InvariantCulture)
        : argument;

    private static string? Failure(MethodInfo spec, object?[] arguments)
    {
        try
        {
            using var owned = Activator.CreateInstance(spec.DeclaringType!) is var specs ? specs as IDisposable : null;
            (spec.Invoke(specs, [.. arguments.Zip(spec.GetParameters(), Converted)]) as Task)?.GetAwaiter().GetResult();
            return null;
        }
        catch (Exception failed) when (failed is not OutOfMemoryException)
        {
            var message = failed.GetBaseException().Message.Split('\n')[0].TrimEnd();
            return $"{spec.DeclaringType!.Name}.{spec.Name}: {message}";
        }
    }
}
