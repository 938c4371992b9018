using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>
/// The response for a reply of which ASP.NET Core's usual options would silently leave out public fields or the names
/// of subclasses. It has them even if the application has not called <see cref="RaftJsonOptions.AddRaftTypes"/>.
/// </summary>
internal sealed class WholeReply : IResult, IStatusCodeHttpResult, IValueHttpResult
{
    private static readonly ConcurrentDictionary<Type, bool> Plain = new();
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> Completed = [];

    private readonly Type _declared;

    private WholeReply(object value, Type declared) => (Value, _declared) = (value, declared);

    public int? StatusCode => StatusCodes.Status200OK;

    public object Value { get; }

    /// <summary>Any other reply gets an <c>Ok</c>, which the tests and filters of an application may expect.</summary>
    public static IResult Of<T>([DisallowNull] T reply) =>
        Plain.GetOrAdd(reply.GetType(), static type => IsPlain(type, []))
            ? Results.Ok(reply)
            : new WholeReply(reply, typeof(T));

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var own = httpContext.RequestServices.GetService<IOptions<JsonOptions>>()?.Value.SerializerOptions
            ?? JsonSerializerOptions.Web;
        var whole = Completed.GetValue(
            own, static options => RaftJsonOptions.Complete(new(options), refusesLoss: false));

        // As in ASP.NET Core, a reply has the name of its subclass only if the application's options ask for that.
        var isNamed = Value.GetType() != _declared
            && own.TryGetTypeInfo(_declared, out var contract) && contract.PolymorphismOptions is not null;
        httpContext.Response.StatusCode = StatusCodes.Status200OK;
        return httpContext.Response.WriteAsJsonAsync(Value, isNamed ? _declared : Value.GetType(), whole);
    }

    private static bool IsPlain(Type type, HashSet<Type> seen)
    {
        const BindingFlags data = BindingFlags.Instance | BindingFlags.Public;
        if (StorableTypes.IsAtom(type) || !seen.Add(type))
            return type != typeof(BigInteger);
        var parts = type.IsArray ? [type.GetElementType()!]
            : StorableTypes.IsCollection(type) || ValueComparer.IsOfDotNet(type) ? type.GenericTypeArguments
            : type.GetProperties(data).Select(property => property.PropertyType);
        return type.GetFields(data) is [] && parts.All(part => !HasSubclasses(part) && IsPlain(part, seen));

        static bool HasSubclasses(Type part) =>
            !ValueComparer.IsOfDotNet(part) && TypeNames.Below(part).Values.Any(named => named != part);
    }
}
