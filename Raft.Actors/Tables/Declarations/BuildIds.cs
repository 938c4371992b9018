using System.Reflection;
using System.Runtime.Loader;

namespace Raft.Actors.Machines;

/// <summary>Identifies the build of an application's code, with the libraries that it can call.</summary>
internal static class BuildIds
{
    // Nodes of one release may have different patches of these.
    private static readonly string[] Platform = ["System", "Microsoft", "netstandard", "mscorlib", "Akka"];

    /// <summary>The ids of some assemblies and of all that they refer to, in order.</summary>
    public static IEnumerable<Guid> Of(IEnumerable<Assembly> roots)
    {
        var found = roots.Distinct().ToList();
        for (var at = 0; at < found.Count; at++)
        {
            if (found[at] != typeof(BuildIds).Assembly)
                found.AddRange([.. ReferencesOf(found[at]).Except(found)]);
        }

        return found.Select(assembly => assembly.ManifestModule.ModuleVersionId).Order();
    }

    private static IEnumerable<Assembly> ReferencesOf(Assembly owner) => owner.GetReferencedAssemblies()
        .Where(name => !Platform.Contains(name.Name?.Split('.')[0]))
        .Select(name => Load(owner, name)).OfType<Assembly>();

    /// <summary>No function can call an assembly that is not deployed.</summary>
    private static Assembly? Load(Assembly owner, AssemblyName name)
    {
        try
        {
            return AssemblyLoadContext.GetLoadContext(owner)?.LoadFromAssemblyName(name);
        }
        catch (Exception absent) when (absent is IOException or BadImageFormatException)
        {
            return null;
        }
    }
}
