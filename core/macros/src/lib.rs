//! The attribute [`macro@boxed`], for the crates of Ponos. It is not part of their public API.

use proc_macro::TokenStream;
use quote::{ToTokens, format_ident, quote};
use syn::visit_mut::{self, VisitMut};
use syn::{FnArg, ItemFn, Lifetime, Pat, ReturnType, Visibility, parse_macro_input, parse_quote};

/// Compiles an `async fn` once, in its own crate, for the price of one allocation in each call.
///
/// Rust compiles the body of an `async fn`, with everything that it awaits, in every crate that polls it. A boxed
/// future ends that chain. Use it for calls that are not hot: opening, closing, inspection and operator calls.
///
/// A `pub` function has to be in an `impl` block. It stays an `async fn`, and awaits a private twin.
///
/// ```
/// struct Pool;
///
/// impl Pool {
///     #[ponos_macros::boxed]
///     pub async fn scan(&self, name: &str) -> usize {
///         let page = [0_u8; 4096];
///         std::future::ready(()).await;
///         page.len() + name.len()
///     }
/// }
///
/// assert!(size_of_val(&Pool.scan("mails")) < 100);
/// ```
///
/// A generic function is compiled by its callers in any case, so it is refused:
///
/// ```compile_fail
/// #[ponos_macros::boxed]
/// async fn send(payload: impl Into<String> + Send + 'static) {}
/// ```
#[proc_macro_attribute]
pub fn boxed(_arguments: TokenStream, item: TokenStream) -> TokenStream {
    let function = parse_macro_input!(item as ItemFn);
    expand(function).unwrap_or_else(|error| error.into_compile_error().into())
}

fn expand(mut function: ItemFn) -> syn::Result<TokenStream> {
    let mut twin = returning_a_box(function.clone())?;
    if !matches!(function.vis, Visibility::Public(_)) {
        return Ok(twin.into_token_stream().into());
    }
    let name = format_ident!("{}_boxed", function.sig.ident);
    let arguments = argument_names(&function.sig)?;
    function.block = parse_quote!({ Self::#name(#(#arguments),*).await });
    twin.attrs
        .retain(|attribute| !attribute.path().is_ident("doc") && !attribute.path().is_ident("deprecated"));
    twin.vis = Visibility::Inherited;
    twin.sig.ident = name;
    Ok(quote!(#function #twin).into())
}

/// Turns an `async fn` into a plain function that returns its body as a boxed future.
fn returning_a_box(mut function: ItemFn) -> syn::Result<ItemFn> {
    let signature = &mut function.sig;
    let mut borrows = Borrows::default();
    borrows.visit_signature_mut(signature);
    if signature.asyncness.is_none() || borrows.has_impl_trait || !signature.generics.params.is_empty() {
        return Err(syn::Error::new_spanned(
            &signature.ident,
            "#[boxed] needs an async fn that is not generic",
        ));
    }
    let output = match &signature.output {
        ReturnType::Default => quote!(()),
        ReturnType::Type(_, output) => quote!(#output),
    };
    signature.asyncness = None;
    signature.generics = parse_quote!(<'call>);
    signature.output = parse_quote!(-> ::std::pin::Pin<Box<dyn Future<Output = #output> + Send + 'call>>);

    // An `async fn` owns all of its arguments until it ends. An `async move` block takes only what it mentions.
    let names = argument_names(signature)?;
    let statements = &function.block.stmts;
    function.block = parse_quote!({
        Box::pin(async move {
            #(let _ = &#names;)*
            #(#statements)*
        })
    });
    Ok(function)
}

fn argument_names(signature: &syn::Signature) -> syn::Result<Vec<syn::Ident>> {
    let name = |input: &FnArg| match input {
        FnArg::Receiver(receiver) => Ok(receiver.self_token.into()),
        FnArg::Typed(typed) => match &*typed.pat {
            Pat::Ident(pattern) => Ok(pattern.ident.clone()),
            pattern => Err(syn::Error::new_spanned(pattern, "#[boxed] needs a name for this argument")),
        },
    };
    signature.inputs.iter().map(name).collect()
}

/// Names each elided lifetime of a signature `'call`, the lifetime of the boxed future.
#[derive(Default)]
struct Borrows {
    has_impl_trait: bool,
}

impl VisitMut for Borrows {
    fn visit_receiver_mut(&mut self, receiver: &mut syn::Receiver) {
        if let syn::ReceiverKind::Reference(_, lifetime, _) = &mut receiver.kind {
            lifetime.get_or_insert_with(|| parse_quote!('call));
        }
        visit_mut::visit_receiver_mut(self, receiver);
    }

    fn visit_type_reference_mut(&mut self, reference: &mut syn::TypeReference) {
        reference.lifetime.get_or_insert_with(|| parse_quote!('call));
        visit_mut::visit_type_reference_mut(self, reference);
    }

    fn visit_lifetime_mut(&mut self, lifetime: &mut Lifetime) {
        if lifetime.ident == "_" {
            *lifetime = parse_quote!('call);
        }
    }

    fn visit_type_impl_trait_mut(&mut self, _: &mut syn::TypeImplTrait) {
        self.has_impl_trait = true;
    }
}
